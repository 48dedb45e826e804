package example.shop;

import dev.pinwheel.etcd.v3.EtcdClient;
import java.time.Instant;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.slf4j.LoggerFactory;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** A scheduled job. Its lock in etcd lets only one instance perform each run. */
@Component
class ReportJob {
    static final String LAST_REPORT = "reports/shop/last";

    private final EtcdClient etcd;

    ReportJob(EtcdClient etcd) {
        this.etcd = etcd;
    }

    @Scheduled(cron = "${report.cron:*/15 * * * * *}")
    @SchedulerLock(name = "report", lockAtLeastFor = "${report.lock-at-least:5s}")
    public void report() {
        LoggerFactory.getLogger(ReportJob.class).info("writing the report");
        etcd.kv().put(LAST_REPORT, Instant.now().toString());
    }
}
