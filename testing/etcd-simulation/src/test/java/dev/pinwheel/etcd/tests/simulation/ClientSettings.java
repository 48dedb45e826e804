package dev.pinwheel.etcd.tests.simulation;

import dev.pinwheel.etcd.CallObserver;
import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * How an application has built its client.
 *
 * @param hasFewPermits whether only two calls can be in flight
 * @param hasThrowingHooks whether its listener and its observer throw
 * @param isDefault whether it sets no option, not even a deadline. It still has the listener that the judge needs
 */
public record ClientSettings(
        Callbacks callbacks,
        boolean hasMonotonicReads,
        boolean hasFewPermits,
        boolean hasThrowingHooks,
        boolean isDefault) {

    static final ClientSettings OF_THE_STAGE = new ClientSettings(Callbacks.OF_THE_STAGE, false, false, false, false);

    static final ClientSettings DEFAULT = new ClientSettings(Callbacks.OWN_THREADS, false, false, false, true);

    /** Where callbacks run. */
    public enum Callbacks {
        OF_THE_STAGE,
        OWN_THREADS,
        ONE_THREAD,
        DIRECT,
        REFUSED
    }

    static ClientSettings random(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Callbacks> given = List.of(Callbacks.ONE_THREAD, Callbacks.DIRECT, Callbacks.REFUSED);
        return new ClientSettings(
                random.nextBoolean() ? Callbacks.OWN_THREADS : given.get(random.nextInt(given.size())),
                random.nextInt(4) == 0,
                random.nextInt(12) == 0,
                random.nextInt(3) == 0,
                false);
    }

    void applyTo(EtcdClient.Builder builder, Run run, String client) {
        builder.listener(listener(run, client));
        if (isDefault) {
            return;
        }
        builder.deadline(Run.DEADLINE);
        switch (callbacks) {
            case OF_THE_STAGE -> {
                return;
            }
            case OWN_THREADS -> {}
            case ONE_THREAD -> builder.callbackExecutor(oneThread(run.stage, client));
            case DIRECT -> builder.callbackExecutor(Runnable::run);
            case REFUSED ->
                builder.callbackExecutor(task -> {
                    throw new RejectedExecutionException("the executor refuses on purpose");
                });
        }
        builder.observer(observer(run.journal));
        if (hasMonotonicReads) {
            builder.monotonicReads();
        }
        if (hasFewPermits) {
            builder.maxConcurrentCalls(2);
        }
    }

    private ClientListener listener(Run run, String client) {
        return new ClientListener() {
            @Override
            public void registrationLost(String key, String reason) {
                run.journal.note(new Journal.LostRegistration(client, key, run.now()));
                Throwing.when(hasThrowingHooks, run.now().revision());
            }

            @Override
            public void leaseLost(long id, Duration ttl, String reason) {
                run.journal.note(new Journal.LostLease(id, run.now()));
            }

            @Override
            public void callbackFailed(Throwable failure) {
                Throwing.when(hasThrowingHooks, run.now().revision());
            }
        };
    }

    private CallObserver observer(Journal journal) {
        return call -> {
            Journal.Observed observed = journal.note(new Journal.Observed(call.operation()));
            return result -> {
                observed.ends++;
                Throwing.when(hasThrowingHooks, journal.calls.size());
            };
        };
    }

    private static Executor oneThread(Stage stage, String client) {
        Queue<Runnable> tasks = new ArrayDeque<>();
        return task -> {
            tasks.add(task);
            if (tasks.size() == 1) {
                stage.spawn(client, () -> {
                    for (; !tasks.isEmpty(); tasks.remove()) {
                        tasks.element().run();
                    }
                });
            }
        };
    }
}
