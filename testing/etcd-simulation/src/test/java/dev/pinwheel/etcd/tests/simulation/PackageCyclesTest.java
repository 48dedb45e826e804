package dev.pinwheel.etcd.tests.simulation;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import org.junit.jupiter.api.Test;

/** {@code ArchitectureTest} ignores test classes, so the simulation needs its own check. */
class PackageCyclesTest {
    @Test
    void simulationPackages_haveNoCycles() {
        // The pattern starts one level up so that it also matches the simulation's root package.
        slices().matching("dev.pinwheel.etcd.tests.(**)")
                .should()
                .beFreeOfCycles()
                .check(new ClassFileImporter().importPackagesOf(ClassFinder.class));
    }
}
