package dev.pinwheel.etcd.tck.certification;

import java.lang.reflect.Method;

/** Says how to run one test again. */
public final class Rerun {
    private Rerun() {}

    /** Returns a command that names no class, because Surefire would compare the name with the suite's own classes. */
    public static String command(Method test) {
        return "mvn test -Dtest='*#" + test.getName() + "'";
    }
}
