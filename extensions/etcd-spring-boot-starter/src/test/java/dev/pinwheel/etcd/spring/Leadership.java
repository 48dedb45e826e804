package dev.pinwheel.etcd.spring;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;

/** The example of the guide. */
@Configuration
class Leadership {
    private volatile boolean isLeader;

    @Bean
    LockRegistryLeaderInitiator leaderInitiator(LockRegistry locks) {
        return new LockRegistryLeaderInitiator(locks);
    }

    @EventListener(OnGrantedEvent.class)
    void startLeading() {
        isLeader = true;
    }

    @EventListener(OnRevokedEvent.class)
    void stopLeading() {
        isLeader = false;
    }

    boolean isLeader() {
        return isLeader;
    }
}
