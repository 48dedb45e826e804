package example.shop;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;

/** With {@code RefreshScope}, each change creates a new instance, so no thread sees a partly bound one. */
@RefreshScope
@ConfigurationProperties("shop")
public class ShopProperties {
    private String greeting = "hello";
    private int limit = 10;

    public String getGreeting() {
        return greeting;
    }

    public void setGreeting(String greeting) {
        this.greeting = greeting;
    }

    public int getLimit() {
        return limit;
    }

    public void setLimit(int limit) {
        this.limit = limit;
    }
}
