package dev.pinwheel.etcd.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

class MetadataTest {
    @Test
    void metadataForIdes_describesTheProperties() throws IOException {
        List<String> all = new ArrayList<>();
        for (Resource file : new PathMatchingResourcePatternResolver()
                .getResources("classpath*:META-INF/spring-configuration-metadata.json")) {
            all.add(file.getContentAsString(UTF_8));
        }

        assertThat(all)
                .filteredOn(json -> json.contains("pinwheel.etcd.endpoints"))
                .singleElement()
                .asString()
                .contains(
                        "pinwheel.etcd.ssl.bundle",
                        "pinwheel.etcd.keep-endpoint-order",
                        "Name of the SSL bundle",
                        "By default, most calls have none",
                        "management.health.etcd.enabled")
                .doesNotContain("By default 2s");
    }
}
