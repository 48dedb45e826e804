package dev.pinwheel.etcd.embedded.differential;

import dev.pinwheel.etcd.testing.Programs;
import net.jqwik.api.lifecycle.LifecycleContext;
import net.jqwik.api.lifecycle.SkipExecutionHook;
import org.opentest4j.TestAbortedException;

/** Skips a property if etcd is missing. jqwik counts an abort in the setup of a property as a failure. */
final class SkipWithoutEtcd implements SkipExecutionHook {
    /** The embedded cluster serves v2 as etcd 3.4 does. 3.5 differs: it refuses some updates of a directory. */
    static final String VERSION = "3.4";

    @Override
    public SkipResult shouldBeSkipped(LifecycleContext context) {
        try {
            Programs.require("etcd", VERSION);
            return SkipResult.doNotSkip();
        } catch (TestAbortedException missing) {
            return SkipResult.skip(missing.getMessage());
        } catch (IllegalStateException required) {
            return SkipResult.doNotSkip(); // The setup then fails with the same message.
        }
    }
}
