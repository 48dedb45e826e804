package dev.pinwheel.etcd.tests.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Programs that were written for a released version compile and run with every later one. */
class PublicApiTest {
    private static final Path RELEASED = Path.of("src/test/resources/released/api.txt");
    private static final Path CURRENT = Path.of("target/api.txt");

    /** A release records its API from {@link #CURRENT}. */
    @Test
    void publicApi_hasAllThatReleasedProgramsUse() throws IOException {
        PublicApi current = CurrentApi.collect();
        Files.createDirectories(CURRENT.getParent());
        Files.writeString(CURRENT, current.toString());

        assertThat(PublicApi.parse(Files.readString(RELEASED)).breaksIn(current))
                .as("what breaks released programs; keep it, and deprecate it")
                .isEmpty();
    }

    /** A type of a released version. */
    public interface Released {
        String LIMIT = "1";

        CharSequence read(String key);

        default void onEvent() {}

        sealed interface Result {
            record Found(String value) implements Released.Result {}
        }

        enum Order {
            UP
        }

        class Open {
            protected Open() {}

            public void run() {}
        }
    }

    /** The same type with every change that may break a program. */
    public interface Broken {
        String LIMIT = "2";

        String read(String key);

        void onEvent();

        void onOtherEvent();

        sealed interface Result {
            record Found(String value, int version) implements Broken.Result {}

            record Missing() implements Broken.Result {}
        }

        enum Order {
            UP,
            DOWN
        }

        class Open {
            protected Open() {}

            public final void run() {}
        }
    }

    /** The same type with changes that no program notices. */
    public interface Extended extends AutoCloseable {
        String LIMIT = "1";

        int OTHER = 3;

        default CharSequence read(String key) {
            return key;
        }

        default void onEvent() {}

        default void onOtherEvent() {}

        @Override
        default void close() {}

        sealed interface Result {
            sealed interface Group extends Extended.Result {}

            record Found(String value) implements Group {
                String upperCase() {
                    return value;
                }
            }
        }

        enum Order {
            UP;

            void reverse() {}
        }

        class Open {
            protected Open() {}

            public Open(String name) {}

            public void run() {}

            public final void stop() {}
        }
    }

    @Test
    void changesThatBreakPrograms_areFound() {
        assertThat(breaks(Broken.class))
                .containsExactlyInAnyOrder(
                        "Type has lost: java.lang.CharSequence read(java.lang.String)",
                        "Type has lost: static java.lang.String LIMIT = 1",
                        "Type has a member that is now abstract: java.lang.String read(java.lang.String)",
                        "Type has a member that is now abstract: void onEvent()",
                        "Type has a member that is now abstract: void onOtherEvent()",
                        "Type$Open has a member that is now final: void run()",
                        "Type$Order has lost: constants UP",
                        "Type$Result has lost: permits Type$Result$Found",
                        "Type$Result$Found has lost: components java.lang.String value",
                        "Type$Result$Found has lost: new(java.lang.String)");
    }

    @Test
    void additions_breakNothing() {
        assertThat(breaks(Extended.class)).isEmpty();
    }

    /** Returns what breaks programs if {@link Released} is changed into this type. */
    private static List<String> breaks(Class<?> later) {
        return api(Released.class).breaksIn(api(later));
    }

    private static PublicApi api(Class<?> type) {
        return PublicApi.parse(CurrentApi.of(type).toString().replace(type.getName(), "Type"));
    }
}
