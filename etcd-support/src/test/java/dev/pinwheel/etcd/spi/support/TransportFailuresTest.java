package dev.pinwheel.etcd.spi.support;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pinwheel.etcd.spi.TransportException;
import dev.pinwheel.etcd.spi.TransportException.Kind;
import java.net.ConnectException;
import java.net.URI;
import org.junit.jupiter.api.Test;

class TransportFailuresTest {
    private static final URI ASKED = URI.create("http://etcd-1:2379/v2/keys/a?secret=1");

    @Test
    void failed_namesTheServerAndTheCause() {
        ConnectException refused = new ConnectException("Connection refused");

        TransportException failure = TransportFailures.failed(ASKED, Kind.CONNECT_FAILED, false, refused);

        assertThat(failure).hasMessage("http://etcd-1:2379: cannot connect: Connection refused");
        assertThat(failure).hasCause(refused);
        assertThat(failure.requestNotSent()).isTrue();
    }

    @Test
    void failed_afterSending_dependsOnTheKind() {
        Throwable cause = new IllegalStateException();

        TransportException lost = TransportFailures.failed(ASKED, Kind.CONNECTION_LOST, true, cause);
        TransportException unprocessed = TransportFailures.failed(ASKED, Kind.UNPROCESSED, true, cause);

        assertThat(lost).hasMessageEndingWith("IllegalStateException");
        assertThat(lost.requestNotSent()).isFalse();
        assertThat(unprocessed.requestNotSent()).isTrue();
    }
}
