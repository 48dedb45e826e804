package dev.pinwheel.etcd.embedded.wire.http2;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReceiveWindowTest {

    @Test
    void window_isRenewedInQuarters_andEnforced() {
        ReceiveWindow window = new ReceiveWindow(100);
        assertThat(window.receive(24)).isTrue();
        assertThat(window.release(24)).isZero();
        assertThat(window.receive(76)).isTrue();
        assertThat(window.release(1)).isEqualTo(25);
        assertThat(window.receive(25)).isTrue();
        assertThat(window.receive(1)).isFalse();
    }
}
