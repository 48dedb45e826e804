package dev.pinwheel.etcd.embedded.differential;

import dev.pinwheel.etcd.testing.Programs;
import net.jqwik.api.lifecycle.LifecycleContext;
import net.jqwik.api.lifecycle.SkipExecutionHook;
import org.opentest4j.TestAbortedException;

/**
 * Skips a property if etcd is not installed. An assumption in the setup method wouldn't work, because jqwik reports it
 * as a failure.
 */
final class SkipWithoutEtcd implements SkipExecutionHook {
    /** The embedded cluster's v2 API imitates etcd 3.4. Version 3.5 differs by rejecting some directory updates. */
    static final String VERSION = "3.4";

    @Override
    public SkipResult shouldBeSkipped(LifecycleContext context) {
        try {
            Programs.require("etcd", VERSION);
            return SkipResult.doNotSkip();
        } catch (TestAbortedException missing) {
            return SkipResult.skip(missing.getMessage());
        } catch (IllegalStateException required) {
            // etcd is required in this run, so don't skip. The setup method will fail with the same error.
            return SkipResult.doNotSkip();
        }
    }
}
