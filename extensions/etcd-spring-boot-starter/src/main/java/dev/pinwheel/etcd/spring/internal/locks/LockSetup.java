package dev.pinwheel.etcd.spring.internal.locks;

import dev.pinwheel.etcd.spi.ServerText;
import dev.pinwheel.etcd.spring.internal.client.SetupException;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/** Key naming and setup checks shared by the lock registry and the ShedLock provider. */
public final class LockSetup {
    private LockSetup() {}

    public static void requireLibrary(ApplicationContext context, String property, String type, String artifact) {
        if (!ClassUtils.isPresent(type, context.getClassLoader())) {
            throw new SetupException(
                    property + " is true, but a required library is not on the class path.",
                    "Add the dependency " + artifact + ".");
        }
    }

    /**
     * Returns the key prefix for locks. The default includes the application name, so that two applications that each
     * have a "cleanup" job do not block each other.
     */
    static String prefix(ApplicationContext context, String group, @Nullable String prefix, String folder) {
        if (prefix == null) {
            String name = context.getEnvironment().getProperty("spring.application.name", "");
            if (name.isBlank()) {
                throw new SetupException(
                        group + ".enabled is true, but the application has no name to use in its lock keys.",
                        "Set spring.application.name or " + group + ".prefix.");
            }
            return folder + withoutSlashes(name) + "/";
        }
        if (!prefix.endsWith("/")) {
            throw new SetupException(
                    group + ".prefix cannot be \"" + ServerText.printable(prefix) + "\".",
                    "Set it to a prefix that ends with a slash, such as " + folder + "shop/.");
        }
        return prefix;
    }

    /** Percent-encodes slashes. Otherwise the keys of lock "a/b" would be treated as contenders for lock "a". */
    static String withoutSlashes(String name) {
        return name.replace("%", "%25").replace("/", "%2F");
    }
}
