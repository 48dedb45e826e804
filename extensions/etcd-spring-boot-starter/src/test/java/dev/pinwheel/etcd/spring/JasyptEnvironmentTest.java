package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.ulisesbocchio.jasyptspringboot.InterceptionMode;
import com.ulisesbocchio.jasyptspringboot.annotation.EnableEncryptableProperties;
import com.ulisesbocchio.jasyptspringboot.crypto.StringEncryptor;
import com.ulisesbocchio.jasyptspringboot.environment.StandardEncryptableEnvironment;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.actuate.env.EnvironmentEndpoint;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests imports in Jasypt's own environment, which wraps every property source as it is added. */
@Tag("slow")
class JasyptEnvironmentTest extends ManualReloadFixture {
    private final StringEncryptor jasypt = EncryptionTest.jasypt();
    private InterceptionMode mode = InterceptionMode.WRAPPER;

    /** Adds Jasypt's converter bean, which does not know the environment's password. */
    @EnableEncryptableProperties
    static class WithConverter {}

    JasyptEnvironmentTest() {
        sources.add(WithConverter.class);
    }

    @Override
    SpringApplicationBuilder application() {
        return super.application()
                .environment(StandardEncryptableEnvironment.builder()
                        .encryptor(jasypt)
                        .filter((source, _) -> !source.getName().equals("etcd:excluded/"))
                        .propertySourcesInterceptionMode(mode)
                        .build());
    }

    @Test
    void requiredImportWithoutKeys_failsTheStart(CapturedOutput output) {
        assertStartFails(output, List.of("has no key that starts with"), IMPORT);
    }

    @ParameterizedTest
    @EnumSource(InterceptionMode.class)
    void reload_comparesDecryptedValues(InterceptionMode chosen, CapturedOutput output) {
        mode = chosen;
        String color = "shop.color=${paint}";
        String blue = "paint=" + encrypt("blue");
        ConfigurableApplicationContext context = startWith(List.of(color, blue));
        Shop shop = context.getBean(Shop.class);
        assertThat(shop.getColor()).isEqualTo("blue");
        int sourceCount = context.getEnvironment().getPropertySources().size();

        reload(context, List.of(color, blue, "greeting=hi"));
        assertThat(output).contains(": greeting" + System.lineSeparator());

        reload(context, List.of(color, "paint=" + encrypt("red")));
        assertThat(shop.getColor()).isEqualTo("red");
        assertThat(context.getEnvironment().getPropertySources()).hasSize(sourceCount);
        assertThat(output).doesNotContain("have no effect");
    }

    @Test
    void reload_usesTheRealSourceNameInFiltersAndWarnings(CapturedOutput output) {
        etcd.kv().put("app/greeting", "hi");
        etcd.kv().put("excluded/paint", "ENC(for another library)");
        ApplicationContext context = start(IMPORT + ",etcd:excluded/", "pinwheel.etcd.config.watch=false");

        reload(context, List.of("paint=red", "shop.color=blue"));

        assertThat(context.getBean(Shop.class).getColor()).isEqualTo("blue");
        assertThat(output).contains("overrides them: paint (etcd:excluded/)");
    }

    @Test
    void invalidEncryptedValue_isRefused(CapturedOutput output) {
        ApplicationContext context = startWith(List.of("shop.limit=" + encrypt("7")));

        reload(context, List.of("shop.limit=" + encrypt(SECRET)));
        reload(context, List.of("shop.limit=ENC(damaged)"));

        assertThat(output).containsPattern("shop.limit in .*app/application.properties.* is not a valid int");
        assertThat(context.getEnvironment().getProperty("shop.limit")).isEqualTo("7");
    }

    @Test
    void encryptedPasswordAndValues_areUsedButHiddenFromTheEnvEndpoint() {
        etcd.kv().put("app/application.properties", "my.a=" + encrypt("blue") + "\nmy.b=${my.a}\nmy.c=visible");
        enableAuthentication();

        ApplicationContext context =
                start(IMPORT, "pinwheel.etcd.username=root", "pinwheel.etcd.password=" + encrypt(SECRET));

        EnvironmentEndpoint endpoint = new EnvironmentEndpoint(
                context.getEnvironment(), context.getBeanProvider(SanitizingFunction.class), Show.ALWAYS);
        assertThat(endpoint.environment("^my[.].*").getPropertySources())
                .flatMap(source -> source.getProperties().values())
                .map(value -> String.valueOf(value.getValue()))
                .containsExactlyInAnyOrder("******", "******", "visible");
    }

    private String encrypt(String text) {
        return "ENC(" + jasypt.encrypt(text) + ")";
    }
}
