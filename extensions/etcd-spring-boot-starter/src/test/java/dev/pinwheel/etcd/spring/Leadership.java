package dev.pinwheel.etcd.spring;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;

/** The leader election example from docs/spring/locks.md. */
@Configuration
class Leadership {
    private final LockRegistryLeaderInitiator initiator;

    Leadership(LockRegistry<?> locks) {
        this.initiator = new LockRegistryLeaderInitiator(locks);
    }

    @Bean
    LockRegistryLeaderInitiator leaderInitiator() {
        return initiator;
    }

    boolean isLeader() {
        return initiator.getContext().isLeader();
    }
}
