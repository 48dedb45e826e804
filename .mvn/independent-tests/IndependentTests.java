import java.io.File;
import java.util.Comparator;
import java.util.List;
import org.apache.maven.eventspy.AbstractEventSpy;
import org.apache.maven.execution.ExecutionEvent;
import org.apache.maven.execution.MavenSession;
import org.apache.maven.execution.ProjectDependencyGraph;
import org.apache.maven.model.Build;
import org.apache.maven.project.MavenProject;

/**
 * A Maven extension that lets {@code surefire:test} run on packaged modules without waiting for their dependencies'
 * tests. Only {@code bin/test} loads it, and it reads the lines that this class prints.
 */
public final class IndependentTests extends AbstractEventSpy {
    /** These modules start first, so that no long one is left to run alone at the end. */
    private static final List<String> LONGEST_FIRST = List.of(
            "etcd-tests",
            "etcd-tck",
            "etcd-simulation",
            "etcd-transport-jdk",
            "etcd-transport-jetty",
            "etcd-transport-apache",
            "etcd-transport-okhttp",
            "etcd-core",
            "etcd-spring-boot-starter",
            "etcd-examples",
            "etcd-embedded",
            "etcd-migrate");

    @Override
    public void onEvent(Object event) {
        if (event instanceof ExecutionEvent execution) {
            switch (execution.getType()) {
                case SessionStarted -> schedule(execution.getSession());
                case ProjectSucceeded, ProjectFailed ->
                    System.out.println("[INFO] Finished testing " + execution.getProject().getArtifactId());
                default -> {}
            }
        }
    }

    private static void schedule(MavenSession session) {
        List<MavenProject> modules = session.getProjects().stream()
                .filter(project -> !project.getPackaging().equals("pom"))
                .sorted(Comparator.comparing(IndependentTests::rank))
                .toList();
        modules.forEach(IndependentTests::useBuiltJar);
        session.setProjects(modules);
        session.setProjectDependencyGraph(new NoDependencies(modules));
        for (MavenProject module : modules) {
            if (hasTests(module)) {
                System.out.println("[INFO] Scheduled the tests of " + module.getArtifactId());
            }
        }
    }

    private static int rank(MavenProject module) {
        int index = LONGEST_FIRST.indexOf(module.getArtifactId());
        return index < 0 ? LONGEST_FIRST.size() : index;
    }

    /** Without this, Maven would look for the module in the local repository, which may hold an older build. */
    private static void useBuiltJar(MavenProject module) {
        Build build = module.getBuild();
        module.getArtifact().setFile(built(new File(build.getDirectory(), build.getFinalName() + ".jar")));
        if (hasTests(module)) {
            built(new File(build.getTestOutputDirectory()));
        }
    }

    private static boolean hasTests(MavenProject module) {
        return new File(module.getBuild().getTestSourceDirectory()).isDirectory();
    }

    private static File built(File file) {
        if (!file.exists()) {
            throw new IllegalStateException(file + " is missing; build the module and its tests first");
        }
        return file;
    }

    private record NoDependencies(List<MavenProject> modules) implements ProjectDependencyGraph {
        @Override
        public List<MavenProject> getAllProjects() {
            return modules;
        }

        @Override
        public List<MavenProject> getSortedProjects() {
            return modules;
        }

        @Override
        public List<MavenProject> getDownstreamProjects(MavenProject project, boolean transitive) {
            return List.of();
        }

        @Override
        public List<MavenProject> getUpstreamProjects(MavenProject project, boolean transitive) {
            return List.of();
        }
    }
}
