package example.shop;

import dev.pinwheel.etcd.v3.EtcdClient;
import dev.pinwheel.etcd.v3.kv.KeyValue;
import java.util.List;
import java.util.Optional;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Shows what the instances have written to etcd. */
@RestController
class ClusterController {
    private final EtcdClient etcd;
    private final DiscoveryClient discovery;

    record Cluster(List<String> instances, Optional<String> lastReport) {}

    ClusterController(EtcdClient etcd, DiscoveryClient discovery) {
        this.etcd = etcd;
        this.discovery = discovery;
    }

    @GetMapping("/cluster")
    Cluster cluster() {
        return new Cluster(
                discovery.getInstances("shop").stream()
                        .map(ServiceInstance::getInstanceId)
                        .toList(),
                etcd.kv().get(ReportJob.LAST_REPORT).map(KeyValue::value));
    }
}
