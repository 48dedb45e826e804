package dev.pinwheel.etcd.tests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.pinwheel.etcd.CheckReturnValue;
import dev.pinwheel.etcd.testing.Project;
import dev.pinwheel.etcd.v3.kv.Kv;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that static analysis can report a call that discards a modified copy, and with it an option. */
class CopyingMethodsTest {

    @Test
    void methodThatReturnsACopy_hasCheckReturnValue() {
        List<JavaMethod> copying = new ClassFileImporter()
                .importPath(Project.module("etcd-api").resolve("target/classes")).stream()
                        .filter(CopyingMethodsTest::isImmutableApi)
                        .flatMap(type -> type.getMethods().stream())
                        .filter(CopyingMethodsTest::returnsItsOwnType)
                        .toList();

        assertThat(copying).isNotEmpty();
        assertThat(copying)
                .filteredOn(method -> !method.isAnnotatedWith(CheckReturnValue.class))
                .extracting(JavaMethod::getFullName)
                .isEmpty();
    }

    /** Builders and transactions are mutable, and return themselves. */
    private static boolean isImmutableApi(JavaClass type) {
        return type.getModifiers().contains(JavaModifier.PUBLIC)
                && !type.getSimpleName().endsWith("Builder")
                && !type.isEquivalentTo(Kv.Transaction.class);
    }

    private static boolean returnsItsOwnType(JavaMethod method) {
        return method.getModifiers().contains(JavaModifier.PUBLIC)
                && !method.getModifiers().contains(JavaModifier.STATIC)
                && method.getRawReturnType().equals(method.getOwner());
    }
}
