package example;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import dev.pinwheel.etcd.spring.EtcdClientBuilderCustomizer;
import dev.pinwheel.etcd.v3.EtcdClient;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.util.Assert;

/** Uses the starter without Actuator or Spring Cloud, alongside manually built clients. */
@SpringBootApplication
public class SpringExample {

    public static void main(String[] args) {
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1);
                EtcdClient etcd = EtcdClient.builder().endpoints(cluster.endpoints()).build()) {
            etcd.kv().put("config/color", "blue");
            String endpoints = "--pinwheel.etcd.endpoints=" + cluster.endpoints().get(0);
            SpringApplication.run(SpringExample.class, endpoints, "--spring.config.import=etcd:config/")
                    .close();
        }
    }

    @Bean
    EtcdClientBuilderCustomizer fewerCalls() {
        return builder -> builder.maxConcurrentCalls(64);
    }

    @Bean
    CommandLineRunner example(EtcdClient etcd, @Value("${color}") String color) {
        Assert.state(etcd.kv().get("config/color").orElseThrow().value().equals(color), "the import is missing");
        return Example::main;
    }
}
