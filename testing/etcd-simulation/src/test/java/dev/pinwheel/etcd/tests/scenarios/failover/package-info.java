/**
 * Tests how clients handle faulty members, outages, expired auth tokens, and endpoints that point to the wrong cluster.
 */
package dev.pinwheel.etcd.tests.scenarios.failover;
