import dev.pinwheel.etcd.v3.EtcdClient;

public class Hello {
    public static void main(String[] args) {
        try (EtcdClient etcd = EtcdClient.connect("http://localhost:2379")) {
            etcd.kv().put("greeting", "hello");
            System.out.println(etcd.kv().get("greeting").orElseThrow().value());
        }
    }
}
