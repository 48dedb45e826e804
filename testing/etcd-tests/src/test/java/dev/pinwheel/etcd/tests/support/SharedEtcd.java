package dev.pinwheel.etcd.tests.support;

import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.testing.RealEtcdCommand;
import dev.pinwheel.etcd.v3.EtcdClient;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Shares one real etcd among the tests in a class, and creates a new client for each test. A test fails if it leaks a
 * lease.
 */
public final class SharedEtcd implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    private RealEtcdCommand etcd;
    private EtcdClient client;

    /** Returns the current test's client. */
    public EtcdClient client() {
        return client;
    }

    /** Creates an additional client, which the caller must close. */
    public EtcdClient newClient() {
        return V3Clients.of(etcd);
    }

    public RealEtcdCommand command() {
        return etcd;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        etcd = RealEtcdCommand.start(V3Clients.VERSION);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        client = newClient();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        client.close();
        try (EtcdClient other = newClient()) {
            await().until(() -> other.leases().list(), List::isEmpty);
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (etcd != null) { // The field is null if etcd is not installed.
            etcd.close();
        }
    }
}
