package dev.pinwheel.etcd.spring.internal.locks;

import dev.pinwheel.etcd.spi.ServerText;
import dev.pinwheel.etcd.spring.internal.client.SetupException;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/** The names and the checks that both kinds of locks share. */
public final class LockSetup {
    private LockSetup() {}

    public static void requireLibrary(ApplicationContext context, String property, String type, String artifact) {
        if (!ClassUtils.isPresent(type, context.getClassLoader())) {
            throw new SetupException(
                    property + " is true, but a library is not on the class path.",
                    "Add the dependency " + artifact + ".");
        }
    }

    /** The default has the application's name, so that two applications with a job "cleanup" both run it. */
    static String prefix(ApplicationContext context, String group, @Nullable String prefix, String folder) {
        if (prefix == null) {
            String name = context.getEnvironment().getProperty("spring.application.name", "");
            if (name.isBlank()) {
                throw new SetupException(
                        group + ".enabled is true, but the application has no name for the keys of its locks.",
                        "Set spring.application.name, or " + group + ".prefix.");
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

    /** Encodes a name, because with its slash the lock "a/b" would be a contender for the lock "a". */
    static String withoutSlashes(String name) {
        return name.replace("%", "%25").replace("/", "%2F");
    }
}
