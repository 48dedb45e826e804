package dev.pinwheel.etcd.tck.certification;

import java.util.List;

/** Prints the suite's progress and summary. Maven itself prints nothing until the whole suite has ended. */
final class Console {
    private Console() {}

    static void print(String text) {
        System.out.println("etcd-tck: " + text);
    }

    /** Prints the failure of a test, if there is one. */
    static void printFailure(TestRun run) {
        run.broken().ifPresent(broken -> print(run.name() + " failed\n" + broken.getMessage()));
    }

    /** Prints a chapter's counts, unless it has run no test of its own. */
    static void printChapter(Class<?> chapter, Variant variant, List<TestRun> runs) {
        if (runs.isEmpty()) {
            return;
        }
        long passed = runs.stream().filter(TestRun::hasPassed).count();
        long failed = runs.stream().filter(run -> run.broken().isPresent()).count();
        String name = (chapter.getSimpleName() + " " + variant.inWords()).strip();
        long skipped = runs.size() - passed - failed;
        print("chapter " + name + ": " + passed + " passed, " + failed + " failed"
                + (skipped > 0 ? ", " + skipped + " skipped" : ""));
    }
}
