package example.shop;

import dev.pinwheel.etcd.EtcdException;
import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.lock.Lock;
import java.time.Instant;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** A scheduled job that only the leader among the instances runs. */
@Component
class ReportJob extends WhileServing {
    static final String ELECTION = "elections/shop";
    static final String LAST_REPORT = "reports/shop/last";

    private final EtcdClient etcd;
    private volatile Term term;

    private record Term(Lock leadership, String address) {}

    ReportJob(EtcdClient etcd, Environment environment) {
        super(environment);
        this.etcd = etcd;
    }

    @Override
    void run(String address) {
        etcd.elections().lead(ELECTION, address, leadership -> {
            term = new Term(leadership, address);
            Thread.sleep(Long.MAX_VALUE); // The client interrupts this when the leadership ends.
        });
    }

    @Scheduled(fixedDelayString = "${report.interval:5s}")
    void report() {
        Term now = term;
        if (now != null && now.leadership().isHeld()) {
            try {
                // etcd refuses the write if another instance has become the leader meanwhile.
                etcd.kv().guardedBy(now.leadership()).put(LAST_REPORT, now.address() + " at " + Instant.now());
            } catch (EtcdException e) {
                LoggerFactory.getLogger(getClass()).warn("the report has failed: {}", e.getMessage());
            }
        }
    }
}
