package dev.pinwheel.etcd.recipes.internal;

import dev.pinwheel.etcd.v3.kv.KeyRange;
import dev.pinwheel.etcd.v3.kv.Txn;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** Decides what a {@link Contender} sends, and what the responses mean. Its {@code toString} is for messages. */
interface QueueRules {

    /** Returns the name that the application has given. */
    String name();

    /** Returns a transaction that only reads whether a new contender would have to wait. */
    Txn peek();

    /** Returns what the response to {@link #peek} says. */
    boolean isTaken(Txn.Result peeked);

    /** Returns the first transaction of a lease without keys. It must not be sent twice. */
    Send enter(long lease, RandomGenerator random);

    /** What a contender does next. */
    sealed interface Step {}

    /** Sends a transaction. After the first one, at most one copy of each can take effect. */
    record Send(Txn txn, Function<Txn.Result, Step> next) implements Step {}

    /** Waits until a key of the blockers, or its own one, is deleted after a revision. Then it looks again. */
    record Wait(KeyRange blockers, String ownKey, long revision, Send look) implements Step {}

    /** Ends as the holder of a key, which was created at the token and was there at the revision. */
    record Held(String key, long token, long revision) implements Step {}

    /** Enters again with a new lease, because it has lost its lease or its key. */
    record Gone() implements Step {}
}
