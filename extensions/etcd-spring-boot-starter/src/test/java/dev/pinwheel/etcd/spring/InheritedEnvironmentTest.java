package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.StandardEnvironment;

class InheritedEnvironmentTest extends ApplicationFixture {
    static class Child {}

    @Test
    void childApplication_inheritsValuesWithoutRepeatingTheImport(@TempDir Path dir) throws IOException {
        etcd.kv().put("config/shop/color", "blue");
        Files.writeString(dir.resolve("shop.properties"), "spring.application.name=shop\nspring.config.import=etcd:");
        ConfigurableApplicationContext parent =
                start("spring.config.location=" + dir.toUri(), "spring.config.name=shop");
        StandardEnvironment inherited = new StandardEnvironment();
        inherited.merge(parent.getEnvironment());
        inherited.getPropertySources().remove("configurationProperties");

        try (ConfigurableApplicationContext child = new SpringApplicationBuilder(Child.class)
                .environment(inherited)
                .web(WebApplicationType.NONE)
                .run("--spring.config.name=child", "--spring.application.name=child", "--spring.config.import=")) {
            assertThat(child.getEnvironment().getProperty("color")).isEqualTo("blue");
        }
    }
}
