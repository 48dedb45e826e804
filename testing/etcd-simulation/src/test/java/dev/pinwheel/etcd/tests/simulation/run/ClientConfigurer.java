package dev.pinwheel.etcd.tests.simulation.run;

import dev.pinwheel.etcd.CallObserver;
import dev.pinwheel.etcd.ClientListener;
import dev.pinwheel.etcd.tests.simulation.history.ClientSettings;
import dev.pinwheel.etcd.tests.simulation.history.Journal;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Applies an application's settings to its client's builder. */
record ClientConfigurer(ClientSettings settings) {

    void applyTo(EtcdClient.Builder builder, Run run, String client) {
        builder.listener(listener(run, client));
        if (settings.isDefault()) {
            return;
        }
        builder.deadline(ClientSettings.DEADLINE);
        switch (settings.callbacks()) {
            case FROM_TEST_BED -> {
                return;
            }
            case OWN_THREADS -> {}
            case ONE_THREAD -> builder.callbackExecutor(oneThread(run.testBed, client));
            case DIRECT -> builder.callbackExecutor(Runnable::run);
            case REFUSED ->
                builder.callbackExecutor(_ -> {
                    throw new RejectedExecutionException("injected executor rejection");
                });
        }
        builder.observer(observer(run.journal));
        if (settings.hasMonotonicReads()) {
            builder.monotonicReads();
        }
        builder.batchGets(!settings.hasUnbatchedGets());
        if (settings.hasFewPermits()) {
            builder.maxConcurrentCalls(2);
        }
    }

    private ClientListener listener(Run run, String client) {
        return new ClientListener() {
            @Override
            public void registrationLost(String key, String reason) {
                run.journal.note(new Journal.LostRegistration(client, key, run.now()));
                ThrowingCallbacks.when(settings.hasThrowingHooks(), run.now().revision());
            }

            @Override
            public void leaseLost(long id, Duration ttl, String reason) {
                run.journal.note(new Journal.LostLease(id, run.now()));
            }

            @Override
            public void callbackFailed(Throwable failure) {
                ThrowingCallbacks.when(settings.hasThrowingHooks(), run.now().revision());
            }
        };
    }

    private CallObserver observer(Journal journal) {
        return call -> {
            Journal.ObserverLog observerLog = journal.note(new Journal.ObserverLog(call.operation()));
            return _ -> {
                observerLog.ends++;
                ThrowingCallbacks.when(settings.hasThrowingHooks(), journal.calls.size());
            };
        };
    }

    private static Executor oneThread(TestBed testBed, String client) {
        Queue<Runnable> tasks = new ArrayDeque<>();
        return task -> {
            tasks.add(task);
            if (tasks.size() == 1) {
                testBed.spawn(client, () -> {
                    for (; !tasks.isEmpty(); tasks.remove()) {
                        tasks.element().run();
                    }
                });
            }
        };
    }
}
