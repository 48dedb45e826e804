package example.shop;

import static org.awaitility.Awaitility.await;

import dev.pinwheel.etcd.v3.EtcdClient;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest(properties = "pinwheel.etcd.endpoints=embedded")
class GreetingTest {
    @Test
    void changedKey_changesGreeting(@Autowired EtcdClient etcd, @Autowired GreetingController controller) {
        etcd.kv().put("config/shop/shop/greeting", "welcome");

        await().until(() -> controller.greeting().equals("welcome, take up to 10"));
    }
}
