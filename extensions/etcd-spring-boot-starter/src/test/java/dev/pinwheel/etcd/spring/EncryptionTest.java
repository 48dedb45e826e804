package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.ulisesbocchio.jasyptspringboot.annotation.EnableEncryptableProperties;
import com.ulisesbocchio.jasyptspringboot.crypto.JasyptCompatiblePBEConfig;
import com.ulisesbocchio.jasyptspringboot.crypto.JasyptCompatiblePBEStringEncryptor;
import com.ulisesbocchio.jasyptspringboot.crypto.StringEncryptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.security.crypto.encrypt.TextEncryptor;

@Tag("slow")
class EncryptionTest extends ApplicationFixture {
    private static final String KEY = "encrypt.key=for-tests";

    private final TextEncryptor cloud = new EncryptorFactory().create("for-tests");

    @Test
    void cipherInEtcd_isDecryptedAtStartReloadAndRefresh(@TempDir Path dir) throws IOException {
        Path file = Files.writeString(
                dir.resolve("application.properties"),
                IMPORT + "\nshop.color=" + cipher("file") + "\nlocal=" + cipher("1"));
        Map.of("app/shop/color", "plain", "app/all.yaml", "shop.limit: '" + cipher("7") + "'")
                .forEach(etcd.kv()::put);
        ApplicationContext context = start("spring.config.location=" + file, KEY);
        Shop shop = context.getBean(Shop.class);
        assertThat(shop.getColor() + shop.getLimit()).isEqualTo("plain7");

        etcd.kv().put("app/shop/color", cipher("red"));
        await().until(shop::getColor, "red"::equals);
        context.getBean(ContextRefresher.class).refresh();
        assertThat(shop.getColor() + shop.getLimit()).isEqualTo("red7");

        etcd.kv().delete("app/shop/color");
        await().until(shop::getColor, "file"::equals);
        assertThat(context.getEnvironment().getProperty("local")).isEqualTo("1");
    }

    @Test
    void wrongCipher_failsTheStart(CapturedOutput output) {
        etcd.kv().put("app/old", "{cipher}00ff");
        assertStartFails(output, List.of("Failed to decrypt these properties: old"), IMPORT, KEY);
    }

    @Test
    void undefinedPlaceholder_failsTheStartWithoutShowingTheValue(CapturedOutput output) {
        etcd.kv().put("app/url", "//${db.host}/?password=" + SECRET);
        sources.addAll(List.of(PropertyPlaceholderAutoConfiguration.class, WithUrl.class));
        assertStartFails(output, List.of("app/url", "placeholder db.host"), IMPORT);
    }

    @Test
    void undefinedPlaceholderInACipher_failsTheStartWithoutShowingThePlainText(CapturedOutput output) {
        etcd.kv().put("app/url", cipher("//${db.host}/?password=" + SECRET));
        sources.addAll(List.of(PropertyPlaceholderAutoConfiguration.class, WithUrl.class));
        assertStartFails(output, List.of("app/url", "placeholder db.host"), IMPORT, KEY);
    }

    @Test
    void overriddenCipherWithoutKey_doesNotFailTheStart() {
        etcd.kv().put("app/shop/color", cipher("red"));
        assertThat(start(IMPORT, "shop.color=local").getBean(Shop.class).getColor())
                .isEqualTo("local");
    }

    static class WithUrl {
        @Value("${url}")
        String url = "";
    }

    @Test
    void wrongCipherInAChange_isRefused(CapturedOutput output) {
        Environment environment = start(OPTIONAL_IMPORT, KEY).getEnvironment();

        etcd.kv().put("app/new", cipher(SECRET));
        awaitLog(output, "configuration changed");
        etcd.kv().put("app/new", "{cipher}00ff");

        awaitLog(output, "configuration refused");
        assertThat(environment.getProperty("new")).isEqualTo(SECRET);
    }

    @Test
    void cipherWithoutKey_failsTheStart(CapturedOutput output) {
        etcd.kv().put("app/a", cipher("1"));
        assertStartFails(output, List.of("Failed to decrypt these properties: a", "encrypt.key"), IMPORT);
    }

    @Test
    void decryptedValueOfWrongType_staysOutOfTheAnalysis(CapturedOutput output) {
        etcd.kv().put("app/shop/limit", cipher(SECRET));
        assertStartFails(output, List.of("shop.limit is not a valid int"), IMPORT, KEY);
    }

    @Test
    void jasypt_decryptsBeforeTheChangeIsChecked(CapturedOutput output) {
        StringEncryptor jasypt = jasypt();
        etcd.kv().put("app/shop/color", "ENC(" + jasypt.encrypt("blue") + ")");
        sources.add(WithJasypt.class);
        Shop shop = start(
                        IMPORT,
                        "jasypt.encryptor.password=for-tests",
                        "jasypt.encryptor.algorithm=" + JasyptCompatiblePBEConfig.DEFAULT_ALGORITHM,
                        "jasypt.encryptor.key-obtention-iterations=1000")
                .getBean(Shop.class);

        etcd.kv().put("app/shop/limit", "ENC(" + jasypt.encrypt("7") + ")");

        awaitLog(output, ": shop.limit" + System.lineSeparator());
        assertThat(shop.getColor() + shop.getLimit()).isEqualTo("blue7");
    }

    static StringEncryptor jasypt() {
        JasyptCompatiblePBEConfig config = new JasyptCompatiblePBEConfig();
        config.setPassword("for-tests");
        config.setKeyObtentionIterations(1000);
        return new JasyptCompatiblePBEStringEncryptor(config);
    }

    @EnableEncryptableProperties
    static class WithJasypt {}

    private String cipher(String text) {
        return "{cipher}" + cloud.encrypt(text);
    }
}
