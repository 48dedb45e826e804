package dev.pinwheel.etcd.internal.runtime;

import static dev.pinwheel.etcd.internal.client.VirtualTime.runtime;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CallerTest {

    @Test
    void taskThrows_cancelsTheWorkAndKeepsItsOtherTasks() {
        Error broken = new Error("scripted");
        List<String> ran = new ArrayList<>();
        CompletableFuture<String> work = new CompletableFuture<>();
        Caller caller = new Caller(Runnable::run, runtime());
        caller.execute(() -> {
            throw broken;
        });
        caller.execute(() -> ran.add("next"));

        assertThatThrownBy(() -> caller.await(work)).isSameAs(broken);

        assertThat(work).isCancelled();
        assertThat(ran).containsExactly("next");
    }
}
