package dev.pinwheel.etcd.internal.runtime;

import static dev.pinwheel.etcd.internal.client.VirtualTime.pass;
import static dev.pinwheel.etcd.internal.client.VirtualTime.runtime;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MailboxTest {
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final List<Throwable> failures = new ArrayList<>();

    @AfterEach
    void stop() {
        thread.shutdownNow();
    }

    @Test // W8
    void endlessTasks_leaveTheThreadToOthers() {
        Mailbox busy = Mailbox.sharing(thread, new SystemRuntime(), failures::add);
        AtomicBoolean isOver = new AtomicBoolean();
        Runnable again = new Runnable() {
            @Override
            public void run() {
                if (!isOver.get()) {
                    busy.execute(this);
                }
            }
        };
        busy.execute(again);
        try {
            assertThat(CompletableFuture.runAsync(() -> {}, thread)).succeedsWithin(60, TimeUnit.SECONDS);
        } finally {
            isOver.set(true);
        }
    }

    @Test
    void taskAndHandlerThrow_laterTasksRunAfterTheHandler() {
        Error broken = new StackOverflowError("scripted");
        List<Object> seen = new ArrayList<>();
        Mailbox serial = new Mailbox(thrown -> {
            seen.add(thrown);
            throw new IllegalStateException("scripted");
        });

        serial.execute(() -> {
            serial.execute(() -> seen.add("queued"));
            throw broken;
        });
        serial.execute(() -> seen.add("later"));

        assertThat(seen).containsExactly(broken, "queued", "later");
    }

    @Test
    void tasks_runInOrder_overManyTurns() {
        Mailbox serial = Mailbox.sharing(thread, new SystemRuntime(), failures::add);
        List<Integer> seen = new ArrayList<>();
        CompletableFuture<Void> last = new CompletableFuture<>();
        for (int i = 0; i < 200_000; i++) {
            int number = i;
            serial.execute(() -> seen.add(number));
        }
        serial.execute(() -> last.complete(null));
        assertThat(last).succeedsWithin(60, TimeUnit.SECONDS);
        assertThat(seen).hasSize(200_000).isSorted();
    }

    @Test
    void slowTasks_onDirectExecutor_doNotGrowTheStack() {
        Mailbox direct = Mailbox.sharing(Runnable::run, runtime(), failures::add);
        List<Long> depths = new ArrayList<>();
        Runnable slow = () -> {
            pass(Duration.ofSeconds(1));
            depths.add(StackWalker.getInstance().walk(frames -> frames.count()));
        };

        direct.execute(() -> List.of(slow, slow, slow).forEach(direct::execute));

        assertThat(depths).hasSize(3).containsOnly(depths.get(0));
    }
}
