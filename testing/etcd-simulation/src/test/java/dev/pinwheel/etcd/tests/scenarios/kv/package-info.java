/** Tests key-value calls under faults and overload, including exactly-once writes, batching and scans. */
package dev.pinwheel.etcd.tests.scenarios.kv;
