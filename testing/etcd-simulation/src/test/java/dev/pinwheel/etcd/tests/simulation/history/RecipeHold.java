package dev.pinwheel.etcd.tests.simulation.history;

import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.List;
import java.util.Optional;

/**
 * A lock, a permit or a shard of a recipe, as its holder has seen it.
 *
 * @param number that of a permit or a shard
 * @param writes the values that the holder has tried to write, guarded by the hold
 */
public record RecipeHold(Kind kind, int number, Journal.Holding holding, List<String> writes) {

    public static final int PERMITS = 2;
    public static final int SHARDS = 5;

    /** The key of the guarded writes. */
    public static final String RESULT = "results/recipes";

    public static final String SEQUENCE = "sequence";

    /** What can be held, with the name of its recipe. */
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

        /** Returns the keys of the recipe with this beginning, the oldest first. */
        public List<KeyValue> keys(StoreHistory storeHistory, long revision, String beginning) {
            return storeHistory.queue(revision, View.ROOT + recipe).stream()
                    .filter(key -> key.key().startsWith(View.ROOT + recipe + "/" + beginning))
                    .toList();
        }
    }

    /** A call that waits for a hold. */
    public record Request(Kind kind, Call call) {}

    /** A worker that has joined. Its call closes it. */
    public record Joined(Call opening, List<Call> closings) {}

    /** The numbers that one thread has drawn. */
    public record SequenceNumbers(String client, List<Long> numbers) {}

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
