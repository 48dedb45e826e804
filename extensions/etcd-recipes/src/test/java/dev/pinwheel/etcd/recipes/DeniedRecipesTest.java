package dev.pinwheel.etcd.recipes;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pinwheel.etcd.RefusedException;
import dev.pinwheel.etcd.embedded.fault.Fault;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Checks that permission errors name the recipe and the keys that it needs access to. */
class DeniedRecipesTest extends WithCluster {
    private static final Fault DENIED = Fault.status(7, "etcdserver: permission denied");

    private final Recipes team = Recipes.of(etcd.withNamespace("team/"));

    @Test
    void deniedAcquisition_namesTheRecipe() {
        cluster.faults().always().matching(TRANSACTIONS).inject(DENIED);

        assertDenied(
                "acquire semaphore \"s\" (keys under \"s/\")",
                () -> team.semaphore("s", 2).acquire().close());
        assertDenied(
                "acquire lock \"r\" (keys under \"r/\")",
                () -> team.reentrantLock("r").lock());
    }

    @Test
    void deniedSequenceOrWorker_namesTheRecipe() {
        cluster.faults().always().inject(DENIED);

        assertDenied(
                "cannot use sequence \"ids\"", () -> team.sequence("ids", 10).next());
        assertDenied(
                "cannot use shards \"s\"", () -> team.shards("s", 2, _ -> {}).close());
    }

    private static void assertDenied(String operation, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOf(RefusedException.class)
                .hasMessageContainingAll(operation, " in namespace \"team/\": etcdserver: permission denied");
    }
}
