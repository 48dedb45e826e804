package dev.pinwheel.etcd.transport.jetty;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.support.RoutePools;
import dev.pinwheel.etcd.tck.fixture.DaemonThread;
import java.lang.reflect.Constructor;
import java.net.InetAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Optional;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.eclipse.jetty.io.Transport;
import org.eclipse.jetty.util.Promise;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class JettyRouteTest {

    /** The deadlock can only happen during class initialization, so each round uses a new class loader. */
    @Test
    void firstRoutesOnTwoThreads_doNotDeadlock() throws Exception {
        URL[] path = Stream.of(JettyRoute.class, Transport.class, Promise.class, RoutePools.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        for (int round = 0; round < 50; round++) {
            try (URLClassLoader loader = new URLClassLoader(path, ClassLoader.getPlatformClassLoader())) {
                Constructor<?> route =
                        loader.loadClass(JettyRoute.class.getName()).getDeclaredConstructor(Optional.class, int.class);
                route.setAccessible(true);
                CyclicBarrier start = new CyclicBarrier(2);

                Future<?> byName = create(route, Optional.empty(), start);
                Future<?> toAddress = create(route, Optional.of(InetAddress.getLoopbackAddress()), start);

                assertThat(byName).succeedsWithin(30, SECONDS);
                assertThat(toAddress).succeedsWithin(30, SECONDS);
            }
        }
    }

    private static Future<?> create(Constructor<?> route, Optional<InetAddress> address, CyclicBarrier start) {
        FutureTask<Object> task = new FutureTask<>(() -> {
            start.await();
            return route.newInstance(address, 2379);
        });
        DaemonThread.start("route", task);
        return task;
    }
}
