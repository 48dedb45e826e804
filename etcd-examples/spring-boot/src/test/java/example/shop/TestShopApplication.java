package example.shop;

/** Starts the shop with an in-memory etcd. Run it with {@code mvn spring-boot:test-run}. */
public class TestShopApplication {
    public static void main(String[] args) {
        System.setProperty("pinwheel.etcd.endpoints", "embedded");
        ShopApplication.main(args);
    }
}
