package example.shop;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Calls the "shop" service by name. The load balancer picks one of the instances registered in etcd. */
@RestController
class RelayController {
    private final RestClient shop;

    RelayController(RestClient.Builder byName) {
        this.shop = byName.baseUrl("http://shop").build();
    }

    @GetMapping(path = "/relay", produces = "text/plain")
    String relay() {
        return shop.get().uri("/greeting").retrieve().body(String.class);
    }
}
