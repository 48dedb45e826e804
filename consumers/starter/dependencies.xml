    <!-- What the starter's own tests need in the pom.xml of the example, instead of its web server. -->
    <dependency>
      <groupId>dev.pinwheel.etcd</groupId>
      <artifactId>etcd-transport-apache</artifactId>
      <version>${pinwheel.version}</version>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-docker-compose</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-testcontainers</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-validation</artifactId>
    </dependency>
