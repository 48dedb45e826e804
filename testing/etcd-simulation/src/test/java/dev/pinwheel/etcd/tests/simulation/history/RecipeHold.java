package dev.pinwheel.etcd.tests.simulation.history;

import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.List;
import java.util.Optional;

/**
 * Records a lock, permit or shard that an application held through a recipe.
 *
 * @param number the permit or shard number
 * @param writes the values that the holder tried to write with {@code guardedBy}
 */
public record RecipeHold(Kind kind, int number, Journal.Holding holding, List<String> writes) {

    public static final int PERMITS = 2;
    public static final int SHARDS = 5;

    /** The key that holders write to with {@code guardedBy}. */
    public static final String RESULT = "results/recipes";

    public static final String SEQUENCE = "sequence";

    /** The kinds of hold. {@code recipe} is the prefix under which the recipe stores its keys. */
    public enum Kind {
        REENTRANT(Keys.LOCK),
        READ(Keys.QUEUES + "readWrite"),
        WRITE(Keys.QUEUES + "readWrite"),
        PERMIT(Keys.QUEUES + "semaphore"),
        SHARD(Keys.QUEUES + "shards");

        public final String recipe;

        Kind(String recipe) {
            this.recipe = recipe;
        }

        /** Returns the recipe's keys under the given sub-prefix, oldest first. */
        public List<KeyValue> keys(StoreHistory storeHistory, long revision, String beginning) {
            return storeHistory.queue(revision, View.ROOT + recipe).stream()
                    .filter(key -> key.key().startsWith(View.ROOT + recipe + "/" + beginning))
                    .toList();
        }
    }

    /** A call that tries to acquire a lock or permit. */
    public record Request(Kind kind, Call call) {}

    /** A shard worker, with the calls that started and closed it. */
    public record Joined(Call opening, List<Call> closings) {}

    /** The numbers that one thread received from a sequence. */
    public record SequenceNumbers(String client, List<Long> numbers) {}

    /** A call of a sequence's {@code next}, and the last number that the same instance had returned before, or 0. */
    public record SequenceCall(Call call, long last) {}

    /** Returns the holder's key at a revision, if it is there. */
    public Optional<KeyValue> keyAt(StoreHistory storeHistory, long revision) {
        String beginning = switch (kind) {
            case REENTRANT -> "";
            case READ -> "read/";
            case WRITE -> "write/";
            case PERMIT -> "held/" + number;
            case SHARD -> "owners/" + number;
        };
        return kind.keys(storeHistory, revision, beginning).stream()
                .filter(key -> key.createRevision() == holding.id)
                .findFirst();
    }
}
