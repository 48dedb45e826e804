package dev.pinwheel.etcd.tests.v2.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.tck.server.RawServer;
import dev.pinwheel.etcd.tck.server.ReceivedRequest;
import dev.pinwheel.etcd.tck.server.ServerConnection;
import dev.pinwheel.etcd.tests.support.Transports;
import dev.pinwheel.etcd.v2.EtcdV2Client;
import dev.pinwheel.etcd.v2.keys.WatchEvent;
import dev.pinwheel.etcd.v2.keys.WatchOptions;
import dev.pinwheel.etcd.v2.keys.Watcher;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests long polls in which the event arrives long after the response headers, although the server responds promptly to
 * other requests.
 */
@Timeout(120)
@Tag("slow")
class LateEventTest {
    private static final int CHANGES = 3;

    static Stream<Arguments> delays() {
        Duration longest = Duration.ofSeconds(Transports.EVERY_COMBINATION ? 20 : 5);
        return Transports.ALL.stream()
                .flatMap(transport -> Stream.of(
                        Arguments.of(transport, Duration.ofMillis(1_500), Integer.MAX_VALUE),
                        Arguments.of(transport, longest, 1)));
    }

    /**
     * The fake server has three changes to deliver, and returns one per poll.
     *
     * @param late the number of polls whose event is delayed
     */
    @ParameterizedTest
    @MethodSource("delays")
    @Execution(ExecutionMode.CONCURRENT)
    void eventLongAfterHead_isDelivered(String transport, Duration delay, int late) { // W4
        AtomicInteger polls = new AtomicInteger();
        try (RawServer member = RawServer.plain(connection -> {
                    while (true) {
                        ReceivedRequest request = connection.readRequest();
                        if (request.target().contains("wait=true")) {
                            poll(connection, request, polls.incrementAndGet() <= late ? delay : Duration.ZERO);
                        } else {
                            connection.write("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}");
                        }
                    }
                });
                EtcdV2Client etcd = EtcdV2Client.builder()
                        .transport(transport)
                        .endpoints(member.uri("").toString())
                        .build();
                Watcher watcher = etcd.keys().watcher("/foo", WatchOptions.after(0))) {
            List<Long> indexes = new ArrayList<>();
            while (indexes.size() < CHANGES) {
                WatchEvent event = watcher.next(Duration.ofSeconds(60)).orElseThrow();
                indexes.add(event.index());
            }
            assertThat(indexes).containsExactly(1L, 2L, 3L);
        }
    }

    private static void poll(ServerConnection connection, ReceivedRequest request, Duration delay)
            throws IOException, InterruptedException {
        connection.write(
                "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nX-Etcd-Cluster-Id: cafe\r\nX-Etcd-Index: "
                        + CHANGES + "\r\nTransfer-Encoding: chunked\r\n\r\n");
        int index = Integer.parseInt(request.target().replaceAll(".*waitIndex=(\\d+).*", "$1"));
        if (index > CHANGES) {
            connection.stall();
        }
        new CountDownLatch(1).await(delay.toMillis(), TimeUnit.MILLISECONDS);
        String event =
                "{\"action\":\"set\",\"node\":{\"key\":\"/foo\",\"value\":\"bar\",\"modifiedIndex\":%d,\"createdIndex\":%d}}\n"
                        .formatted(index, index);
        connection.write(Integer.toHexString(event.length()) + "\r\n" + event + "\r\n0\r\n\r\n");
    }
}
