package example.shop;

import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Put;
import dev.pinwheel.etcd.v3.lease.Leases.Registration;
import java.time.Duration;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;

/** Keeps the address of this instance in etcd while its web server takes requests. */
@Component
class InstanceRegistration extends WhileServing {
    static final String PREFIX = "services/shop/";

    private final EtcdClient etcd;

    InstanceRegistration(EtcdClient etcd, Environment environment) {
        super(environment);
        this.etcd = etcd;
    }

    @Override
    void run(String address) throws InterruptedException {
        Put key = Put.of(PREFIX + address, address);
        try (Registration registration = etcd.leases().register(key, Duration.ofSeconds(10))) {
            Thread.sleep(Long.MAX_VALUE);
        }
    }
}
