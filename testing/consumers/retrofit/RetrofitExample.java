package example;

import dev.pinwheel.etcd.embedded.EmbeddedEtcd;
import java.io.IOException;
import okhttp3.ResponseBody;
import retrofit2.Call;
import retrofit2.Retrofit;
import retrofit2.http.GET;

/** Checks that Pinwheel and Retrofit work in the same application. */
public final class RetrofitExample {
    private RetrofitExample() {}

    interface VersionService {
        @GET("version")
        Call<ResponseBody> version();
    }

    public static void main(String[] args) throws IOException {
        Example.main(args);
        try (EmbeddedEtcd cluster = EmbeddedEtcd.start(1)) {
            Retrofit retrofit = new Retrofit.Builder()
                    .baseUrl(cluster.endpoints().get(0).toString())
                    .build();
            System.out.println(retrofit.create(VersionService.class)
                    .version()
                    .execute()
                    .body()
                    .string());
        }
    }
}
