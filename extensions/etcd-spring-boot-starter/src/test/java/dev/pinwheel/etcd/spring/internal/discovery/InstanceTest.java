package dev.pinwheel.etcd.spring.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.beans.PropertyDescriptor;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.boot.json.JsonParser;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClientsProperties;
import org.springframework.cloud.loadbalancer.core.HealthCheckServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.cloud.loadbalancer.support.ServiceInstanceListSuppliers;
import org.springframework.util.ClassUtils;
import reactor.core.publisher.Mono;

class InstanceTest {
    private final Instance instance =
            new Instance("shop", "a", "shop.test", 8443, new HashMap<>(Map.of("secure", "true")));

    @Test
    void healthCheckPort_isCheckedButDoesNotGetTheTraffic() {
        LoadBalancerClientsProperties properties = new LoadBalancerClientsProperties();
        properties.getHealthCheck().setPort(9000);
        HealthCheckServiceInstanceListSupplier healthy = new HealthCheckServiceInstanceListSupplier(
                ServiceInstanceListSuppliers.from("shop", instance),
                new LoadBalancerClientFactory(properties),
                (checked, path) -> Mono.just(checked.getUri().toString().equals("https://shop.test:9000")));

        assertThat(healthy.get().blockFirst(Duration.ofSeconds(30))).containsExactly(instance);
    }

    /** Uses reflection, because Jackson's package differs between Boot versions. */
    @Test
    void jackson_writesTheReleasedProperties() throws ReflectiveOperationException {
        String jackson3 = "tools.jackson.databind.ObjectMapper";
        Class<?> mapper = Class.forName(
                ClassUtils.isPresent(jackson3, null) ? jackson3 : "com.fasterxml.jackson.databind.ObjectMapper");

        Object json = mapper.getMethod("writeValueAsString", Object.class)
                .invoke(mapper.getConstructor().newInstance(), instance);

        JsonParser parser = JsonParserFactory.getJsonParser();
        assertThat(parser.parseMap(String.valueOf(json))).isEqualTo(parser.parseMap("""
                {"service":"shop","id":"a","host":"shop.test","port":8443,"metadata":{"secure":"true"},"secure":true,
                 "serviceId":"shop","instanceId":"a","uri":"https://shop.test:8443","scheme":null}
                """));
    }

    @Test
    void anyModification_throws() {
        BeanWrapper bean = new BeanWrapperImpl(instance);

        assertThat(bean.getPropertyDescriptors())
                .extracting(PropertyDescriptor::getName)
                .filteredOn(bean::isWritableProperty)
                .isNotEmpty()
                .allSatisfy(name -> assertThatThrownBy(() -> bean.setPropertyValue(name, bean.getPropertyValue(name)))
                        .hasRootCauseInstanceOf(UnsupportedOperationException.class));
        assertThatThrownBy(instance.getMetadata()::clear).isInstanceOf(UnsupportedOperationException.class);
    }
}
