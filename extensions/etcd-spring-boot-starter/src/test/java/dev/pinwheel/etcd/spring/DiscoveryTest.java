package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClient;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryProperties;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import reactor.core.publisher.Flux;

class DiscoveryTest extends DiscoveryFixture {
    @EnableAutoConfiguration
    static class WithSpringCloud {}

    static class OwnBeans {
        @Bean
        DiscoveryClient ownClient() {
            return new SimpleDiscoveryClient(new SimpleDiscoveryProperties());
        }

        @Bean
        AutoServiceRegistration ownRegistration() {
            return new AutoServiceRegistration() {};
        }
    }

    @Test
    void lookup_findsExactNamesAndNeedsNoEtcd(CapturedOutput output) {
        add("pay", "a");
        add("payment", "b");
        add("pay ü*", "c");
        etcd.kv().put("services/pay/broken", SECRET);
        ApplicationContext context = startShop();
        ReactiveDiscoveryClient reactive = context.getBean(ReactiveDiscoveryClient.class);

        assertThat(hosts(context, "pay")).containsExactly("a");
        add("pay", "d");
        awaitHosts(context, "pay", "a", "d");
        member.kill();

        assertThat(hosts(context, "pay ü*")).containsExactly("c");
        assertThat(hosts(context, "pa")).isEmpty();
        assertThat(context.getBean(DiscoveryClient.class).getServices()).containsExactly("pay", "pay ü*", "payment");
        assertThat(reactive.getServices().toIterable()).hasSize(3);
        assertThat(reactive.getInstances("pay").map(ServiceInstance::getHost).toIterable())
                .containsExactly("a", "d");
        assertThat(output).containsOnlyOnce("services/pay/broken");
    }

    @Test
    void etcdSilentAtTheStart_reactiveLookupWaitsWithoutBlocking() {
        add("pay", "a");
        member.pause();
        ReactiveDiscoveryClient reactive = startShop().getBean(ReactiveDiscoveryClient.class);

        reactive.getInstances("pay").subscribe().dispose();
        var lookup = reactive.getInstances("pay").count().toFuture();
        assertThat(lookup).isNotDone();
        member.resume();

        assertThat(lookup).succeedsWithin(LIMIT).isEqualTo(1L);
    }

    @Test
    void change_isAnnounced_alsoAfterAListenerHasFailed() {
        ConfigurableApplicationContext context = startShop();
        AtomicInteger events = new AtomicInteger();
        context.addApplicationListener(event -> {
            if (event instanceof HeartbeatEvent && events.incrementAndGet() == 1) {
                throw new IllegalStateException("on purpose");
            }
        });

        add("pay", "a");
        await().until(() -> events.get() == 1);
        add("pay", "b");
        await().until(() -> events.get() == 2);
    }

    @Test
    @Tag("slow")
    void loadBalancer_cachesOtherRegistriesButNotEtcd() {
        sources.set(1, WithSpringCloud.class);
        add("pay", "a");
        add("old", "in-etcd");
        ApplicationContext context = startShop("spring.cloud.discovery.client.simple.instances.old[0].uri=http://x:1");
        LoadBalancerClient balancer = context.getBean(LoadBalancerClient.class);
        assertThat(choose(balancer, "pay")).isEqualTo("a");
        assertThat(choose(balancer, "old")).isEqualTo("x");

        context.getBean(SimpleDiscoveryProperties.class).getInstances().clear();
        add("pay", "b");
        etcd.kv().delete("services/pay/a");
        awaitHosts(context, "pay", "b");

        assertThat(List.of(choose(balancer, "pay"), choose(balancer, "pay"))).containsOnly("b");
        assertThat(choose(balancer, "old")).isEqualTo("x");
    }

    @Test
    @Tag("slow")
    @Tag("real-time")
    void keysGoneAfterOutage_instancesStayForTheGrace() {
        add("pay", "a");
        ApplicationContext context = startShop(DISCOVERY + "outage-grace=5s");
        awaitHosts(context, "pay", "a");

        member.kill();
        await().during(Duration.ofSeconds(10))
                .atMost(Duration.ofSeconds(20))
                .until(() -> !hosts(context, "pay").isEmpty());
        member.restart();
        await().ignoreExceptions().untilAsserted(() -> etcd.kv().delete("services/pay/a"));
        add("pay", "b");

        awaitHosts(context, "pay", "a", "b");
        await().atMost(Duration.ofSeconds(30)).until(() -> hosts(context, "pay").equals(List.of("b")));
    }

    @Test
    @Tag("slow")
    @Tag("real-time")
    void shutdownAfterAnOutage_leavesWithoutTheGrace() {
        ConfigurableApplicationContext shop = startShop(HOST, PORT, LONG_TTL);
        ApplicationContext caller = startShop(DISCOVERY + "outage-grace=1h");
        awaitHosts(caller, "shop", "shop.test");

        member.pause();
        await().during(Duration.ofSeconds(10))
                .until(() -> !hosts(caller, "shop").isEmpty());
        member.resume();
        add("pay", "a");
        awaitHosts(caller, "pay", "a");
        shop.close();

        awaitHosts(caller, "shop");
    }

    @Test
    void switches_leaveOutTheirParts_butOwnBeansDoNot() {
        ApplicationContextRunner off = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(EtcdDiscoveryAutoConfiguration.class))
                .withBean(EtcdClient.class, () -> etcd.withNamespace("view/"))
                .withPropertyValues("spring.application.name=shop", HOST);
        ApplicationContextRunner on = off.withPropertyValues(DISCOVERY + "enabled=true");
        String[] lookup = {
            "etcdServiceDirectory", "etcdDiscoveryClient", "etcdReactiveDiscoveryClient", "etcdLoadBalancerCacheBypass"
        };

        assertBeans(off);
        assertBeans(on.withPropertyValues("pinwheel.etcd.enabled=false"));
        assertBeans(on.withPropertyValues("spring.cloud.discovery.enabled=false"));
        on.withUserConfiguration(OwnBeans.class)
                .run(context ->
                        assertThat(context).hasBean("etcdDiscoveryClient").hasBean("etcdRegistrar"));
        assertBeans(on.withPropertyValues(DISCOVERY + "register=false"), lookup);
        assertBeans(on.withPropertyValues("spring.cloud.service-registry.auto-registration.enabled=false"), lookup);
        assertBeans(
                on.withClassLoader(
                        new FilteredClassLoader(Flux.class.getPackageName(), "org.springframework.cloud.lo")),
                "etcdServiceDirectory",
                "etcdDiscoveryClient",
                "etcdRegistrar");
        on.withClassLoader(new FilteredClassLoader("org.springframework.cloud"))
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .run(context -> assertThat(context).getFailure().hasMessageContaining("starter-loadbalancer"));
    }

    private static void assertBeans(ApplicationContextRunner runner, String... names) {
        runner.run(context -> assertThat(context.getBeanDefinitionNames())
                .filteredOn(name -> name.matches("etcd.+") && !name.equals("etcdClient"))
                .containsExactlyInAnyOrder(names));
    }

    private static String choose(LoadBalancerClient balancer, String service) {
        return Objects.requireNonNull(balancer.choose(service)).getHost();
    }
}
