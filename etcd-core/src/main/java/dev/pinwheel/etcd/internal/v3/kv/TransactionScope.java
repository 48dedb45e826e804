package dev.pinwheel.etcd.internal.v3.kv;

import java.lang.StackWalker.StackFrame;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinTask;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Rejects calls to a client's blocking {@code Kv} from the function of that client's {@code transact}, because the
 * transaction would not protect them (K3.14).
 */
final class TransactionScope {
    /** The clients whose transaction functions are running on this thread. Transactions can be nested. */
    private static final ScopedValue<List<KvServices>> CLIENTS = ScopedValue.newInstance();

    private TransactionScope() {}

    /** Runs the function of one of the client's transactions. */
    static <T> T run(KvServices client, Supplier<T> function) {
        List<KvServices> clients =
                Stream.concat(enclosingClients().stream(), Stream.of(client)).toList();
        return ScopedValue.where(CLIENTS, clients).call(function::get);
    }

    /** Throws if the caller is the function of one of the client's transactions. {@code call} is for the message. */
    static void requireOutside(KvServices client, Object call) {
        if (enclosingClients().contains(client)) {
            throw new IllegalStateException("a call to Kv inside transact(tx -> ...) would not be part of the"
                    + " transaction: " + call + ". Use tx, or make the call before or after transact()");
        }
    }

    private static List<KvServices> enclosingClients() {
        return CLIENTS.isBound() && isCalledByFunction() ? CLIENTS.get() : List.of();
    }

    /**
     * Returns whether the innermost function is on this thread's stack, with no unrelated code on top of it. It is not
     * on the stack of a {@code StructuredTaskScope}'s subtask, which inherits scoped values.
     */
    private static boolean isCalledByFunction() {
        return StackWalker.getInstance()
                .walk(frames -> frames.takeWhile(frame -> !borrowsThread(frame))
                        .anyMatch(frame -> isIn(frame, BufferedTransaction.class)));
    }

    /**
     * Returns whether a frame can run unrelated code. A pool's thread runs other tasks while it waits in
     * {@code join()}, any thread that completes or joins a future can run its dependent stages, and a class is
     * initialized by whichever thread uses it first.
     */
    private static boolean borrowsThread(StackFrame frame) {
        return isIn(frame, ForkJoinTask.class)
                || isIn(frame, CompletableFuture.class)
                || frame.getMethodName().equals("<clinit>");
    }

    private static boolean isIn(StackFrame frame, Class<?> type) {
        return frame.getClassName().equals(type.getName());
    }
}
