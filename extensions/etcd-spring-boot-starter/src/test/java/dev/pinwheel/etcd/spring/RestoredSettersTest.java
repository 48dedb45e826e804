package dev.pinwheel.etcd.spring;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.validation.constraints.Positive;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.context.ApplicationContext;
import org.springframework.validation.annotation.Validated;

/** Checks that rolling back a rejected change calls only the setters that were called during validation. */
@Tag("slow")
class RestoredSettersTest extends ManualReloadFixture {
    private static final List<String> OLD =
            List.of("s.a=1", "s.b[0]=1", "s.b[1]=1", "s.c.x=1", "s.c.y=1", "s.d.x=1", "s.d.y=1", "s.e=1");

    /**
     * The expected calls follow Boot's binding order: alphabetical, starting with the properties that have getters.
     * Binding stops at the first invalid value.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            s.a=bad    | ''
            s.b[1]=bad | a=1
            s.c.y=bad  | a=1 b=[1, 1] c.x=1
            s.d.y=bad  | a=1 b=[1, 1] c.x=1 c.y=1 c
            s.e=bad    | a=1 b=[1, 1] c.x=1 c.y=1 c d=Pair[x=1, y=1]
            s.e=-2     | a=1 b=[1, 1] c.x=1 c.y=1 c d=Pair[x=1, y=1] e=1
            """)
    void rejectedChange_restoresOnlyWhatTheCheckSet(String badLine, String restored, CapturedOutput output) {
        sources.addAll(List.of(Shared.class, Settings.class));
        ApplicationContext context = startWith(OLD);
        List<String> calls = context.getBean(Shared.class).calls;
        calls.clear();

        reload(context, List.of(String.join("\n", OLD).replace("=1", "=2"), badLine));

        assertThat(String.join(" ", calls.subList(calls.size() / 2, calls.size())))
                .isEqualTo(restored);
        assertThat(output).contains("configuration refused").doesNotContain("also rejected");
    }

    /**
     * Simulates static state, which is shared between a bean and the copies that the starter creates to validate a
     * change.
     */
    static class Shared {
        final List<String> calls = new CopyOnWriteArrayList<>();
    }

    record Pair(int x, int y) {}

    @Validated
    @ConfigurationProperties(prefix = "s", ignoreUnknownFields = false)
    static class Settings {
        @Autowired
        Shared shared = new Shared();

        @Positive
        int e;

        public int getA() {
            return 0;
        }

        public void setA(int a) {
            shared.calls.add("a=" + a);
        }

        public List<Integer> getB() {
            return List.of();
        }

        public void setB(List<Integer> b) {
            shared.calls.add("b=" + b);
        }

        public Nested getC() {
            return new Nested();
        }

        public void setC(Nested c) {
            shared.calls.add("c");
        }

        public void setD(Pair d) {
            shared.calls.add("d=" + d);
        }

        public void setE(int e) {
            this.e = e;
            shared.calls.add("e=" + e);
        }

        class Nested {
            public void setX(int x) {
                shared.calls.add("c.x=" + x);
            }

            public void setY(int y) {
                shared.calls.add("c.y=" + y);
            }
        }
    }
}
