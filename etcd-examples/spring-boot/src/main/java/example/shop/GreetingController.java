package example.shop;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
class GreetingController {
    private final ShopProperties shop;

    GreetingController(ShopProperties shop) {
        this.shop = shop;
    }

    @GetMapping(path = "/greeting", produces = "text/plain")
    String greeting() {
        return shop.getGreeting() + ", take up to " + shop.getLimit();
    }
}
