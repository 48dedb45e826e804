package example.shop;

import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.Get;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.List;
import java.util.Optional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Shows what the instances have written to etcd. */
@RestController
class ClusterController {
    private final EtcdClient etcd;

    record Cluster(List<String> instances, Optional<String> leader, Optional<String> lastReport) {}

    ClusterController(EtcdClient etcd) {
        this.etcd = etcd;
    }

    @GetMapping("/cluster")
    Cluster cluster() {
        return new Cluster(
                etcd.kv().scan(Get.prefix(InstanceRegistration.PREFIX)).stream()
                        .map(KeyValue::value)
                        .toList(),
                etcd.elections().leader(ReportJob.ELECTION),
                etcd.kv().get(ReportJob.LAST_REPORT).map(KeyValue::value));
    }
}
