package dev.pinwheel.etcd.tck.certification;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a test with an upper limit in real time, which a busy machine can break. All other tests get timeouts that only
 * a hang can reach.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@Tag(RealTime.TAG)
public @interface RealTime {
    String TAG = "real-time";
}
