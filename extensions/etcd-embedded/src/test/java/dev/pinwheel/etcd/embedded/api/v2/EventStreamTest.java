package dev.pinwheel.etcd.embedded.api.v2;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the headers and events in v2 watch responses. */
final class EventStreamTest {
    private final InProcess etcd = new InProcess();

    @Test
    void head_hasTheIndexAtTheStartOfTheWatch() {
        etcd.keys("PUT /k value=1");

        EventStream stream = etcd.watch("/k", "waitIndex=4");
        etcd.keys("PUT /k value=2");

        assertThat(stream.status()).isEqualTo(200);
        assertThat(InProcess.header(stream, "X-Etcd-Index")).hasValue("4");
        assertThat(InProcess.header(stream, "X-Etcd-Cluster-Id")).hasValue("abc");
        assertThat(InProcess.header(stream, "X-Raft-Index")).hasValue("5");
        assertThat(InProcess.header(stream, "X-Raft-Term")).hasValue("2");
        assertThat(InProcess.header(stream, "Content-Type")).hasValue("application/json");
    }

    @Test
    void watch_endsAfterOneEvent() {
        EventStream stream = etcd.watch("/k", "");
        assertThat(stream.next()).isEmpty();
        assertThat(stream.hasEnded()).isFalse();

        etcd.keys("PUT /k value=1");
        etcd.keys("PUT /k value=2");

        assertThat(stream.next())
                .hasValue(
                        "{\"action\":\"set\",\"node\":{\"key\":\"/k\",\"value\":\"1\",\"modifiedIndex\":4,\"createdIndex\":4}}\n");
        assertThat(stream.next()).isEmpty();
        assertThat(stream.hasEnded()).isTrue();
    }

    @Test
    void stream_returnsAllEvents() {
        EventStream stream = etcd.watch("/k", "stream=true");
        etcd.keys("PUT /k value=1");
        etcd.keys("PUT /k value=2");

        assertThat(stream.next()).get().asString().contains("\"value\":\"1\"");
        assertThat(stream.next()).get().asString().contains("\"value\":\"2\"");
        assertThat(stream.next()).isEmpty();
        assertThat(stream.hasEnded()).isFalse();
    }

    @Test
    void streamFromHistory_returnsOneEventOnly() {
        etcd.keys("PUT /k value=1");
        EventStream stream = etcd.watch("/k", "stream=true&waitIndex=4");
        etcd.keys("PUT /k value=2");

        assertThat(stream.next()).get().asString().contains("\"value\":\"1\"");
        assertThat(stream.next()).isEmpty();
    }

    @Test
    void closedStream_returnsNoEvents() {
        EventStream stream = etcd.watch("/k", "stream=true");

        stream.close();
        etcd.keys("PUT /k value=1");

        assertThat(stream.next()).isEmpty();
    }
}
