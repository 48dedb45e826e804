package dev.pinwheel.etcd.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Rules and workloads are found by reflection, so a renamed or moved class could otherwise stop running unnoticed. */
class ClassFinderTest {

    @Test
    void everyRuleClass_isFound() {
        assertThat(Parts.named("Rules"))
                .extracting(Class::getSimpleName)
                .containsExactlyInAnyOrder(
                        "AgeRules",
                        "AvailabilityRules",
                        "ClaimRules",
                        "EndRules",
                        "FailureRules",
                        "HoldingRules",
                        "InterruptRules",
                        "JoinedRules",
                        "LeaseRules",
                        "LoginRules",
                        "LossRules",
                        "MirrorRules",
                        "ReadRules",
                        "RecipeRules",
                        "RegistrationRules",
                        "RequestRules",
                        "RestoreRules",
                        "SessionRules",
                        "WatchRules",
                        "WriteRules");
    }

    @Test
    void everyWorkload_isFound() {
        assertThat(Usage.all()).hasSize(64);
    }
}
