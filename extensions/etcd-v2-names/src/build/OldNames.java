import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;

/** Copies the classes and sources of the v2 API, with the names that they had in the first versions. */
public final class OldNames extends Remapper {
    private static final String ROOT = "dev/pinwheel/etcd/";
    private static final Pattern NAME = Pattern.compile("\\bdev\\.pinwheel\\.etcd[.\\w]*|\\w+");

    /** Today's names and the old ones, the longest first. */
    private final Map<String, String> names =
            new TreeMap<>(Comparator.comparing(String::length).reversed().thenComparing(Comparator.naturalOrder()));

    /** Finds classes that were renamed, and so would no longer be copied. */
    private final Set<String> withoutClass = new TreeSet<>();

    /** The source files to copy, by the name of their class. */
    private final Map<String, String> sources = new TreeMap<>();

    private OldNames(Path file) throws IOException {
        super(Opcodes.ASM9);
        for (String line : Files.readAllLines(file)) {
            if (!line.startsWith("#")) {
                String[] pair = line.split(" +", -1);
                names.put(ROOT + pair[0], pair[1].equals("-") ? "" : pair[1]);
                withoutClass.add(ROOT + pair[0].replaceFirst("\\..*", ""));
            }
        }
    }

    /**
     * Runs the program.
     *
     * @param arguments the file with the names, the directories for the copied classes and sources, and the jars or
     *     directories with classes and sources
     */
    public static void main(String... arguments) throws IOException {
        OldNames names = new OldNames(Path.of(arguments[0]));
        for (String classes : List.of(arguments).subList(3, arguments.length)) {
            Path source = Path.of(classes);
            if (Files.isDirectory(source)) {
                names.copy(source, Path.of(arguments[1]));
            } else {
                try (FileSystem jar = FileSystems.newFileSystem(source)) {
                    names.copy(jar.getPath("/"), Path.of(arguments[1]));
                }
            }
        }
        if (!names.withoutClass.isEmpty()) {
            throw new IllegalStateException("no class begins with " + names.withoutClass + "; correct " + arguments[0]);
        }
        names.writeSources(Path.of(arguments[2]));
    }

    private void copy(Path source, Path target) throws IOException {
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String name = source.relativize(file).toString().replace(File.separatorChar, '/');
                withoutClass.removeIf(name::startsWith);
                Path copy = target.resolve(map(name));
                if (map(name).equals(name) || name.startsWith(ROOT + "v2/package-info.")) {
                    continue;
                }
                if (name.endsWith(".java")) {
                    sources.put(name.replace(".java", ""), Files.readString(file));
                } else {
                    ClassWriter writer = new ClassWriter(0);
                    boolean isBuilder = name.equals(ROOT + "internal/client/V2ClientBuilder.class");
                    ClassRemapper renaming = new ClassRemapper(isBuilder ? new CoreCheck(writer) : writer, this);
                    new ClassReader(Files.readAllBytes(file)).accept(new GapAsRefusal(renaming), 0);
                    if (name.equals(ROOT + "v2/EtcdV2Client$Builder.class")) {
                        byte[] options = Files.readAllBytes(source.resolve(ROOT + "ClientBuilder.class"));
                        new ClassReader(options).accept(new OldOptions(writer), 0);
                        addOldTls(writer);
                    }
                    Files.createDirectories(copy.getParent());
                    Files.write(copy, writer.toByteArray());
                }
            }
        }
    }

    /**
     * Writes the sources for IDEs and the Javadoc. Each line keeps its number, so that it matches the copied class. They
     * aren't compiled, and lack the methods that this program adds to the builder.
     */
    private void writeSources(Path target) throws IOException {
        Map<String, String> classes = new TreeMap<>();
        sources.keySet().forEach(name -> classes.put(simpleName(name), simpleName(map(name))));
        for (String name : sources.keySet()) {
            // The v2 client gets the simple name of the v3 client, so that one must be qualified.
            String source = sources.get(name)
                    .replace("import dev.pinwheel.etcd.v3.EtcdClient;", "")
                    .replace(" EtcdClient.Builder", " dev.pinwheel.etcd.v3.EtcdClient.Builder");
            String text = NAME.matcher(source)
                    .replaceAll(word -> word.group().contains(".")
                            ? mapQualified(word.group())
                            : classes.getOrDefault(word.group(), mapMethodName(name, word.group(), "")))
                    .replace("or index (v3)", "or revision (v3)")
                    .replace(" a index", " a revision")
                    .replace(" extends EtcdException", " extends RefusedException")
                    .replace("import dev.pinwheel.etcd.EtcdException;", "import dev.pinwheel.etcd.*;");
            if (!name.substring(ROOT.length()).contains("/")) {
                text = text.replaceFirst("package .*", "package dev.pinwheel.etcd.keys; import dev.pinwheel.etcd.*;");
            }
            Path copy = target.resolve(map(name) + ".java");
            Files.createDirectories(copy.getParent());
            Files.writeString(copy, text);
        }
    }

    /** Maps the qualified name of a class or a package. */
    private String mapQualified(String name) {
        return map(name.replace('.', '/') + "/").replace('/', '.').replaceFirst("\\.$", "");
    }

    private static String simpleName(String name) {
        return name.substring(name.lastIndexOf('/') + 1);
    }

    /** Adds {@code tls(TlsConfig)} to the old builder. */
    private static void addOldTls(ClassWriter builder) {
        String owner = ROOT + "EtcdClient$Builder";
        String takesConfig = "(L" + ROOT + "spi/TlsConfig;)";
        String tls = "L" + ROOT + "Tls;";
        MethodVisitor old = builder.visitMethod(Opcodes.ACC_PUBLIC, "tls", takesConfig + "L" + owner + ";", null, null);
        old.visitCode();
        old.visitVarInsn(Opcodes.ALOAD, 0);
        old.visitVarInsn(Opcodes.ALOAD, 1);
        old.visitMethodInsn(Opcodes.INVOKESTATIC, ROOT + "internal/old/OldTls", "of", takesConfig + tls, false);
        old.visitMethodInsn(Opcodes.INVOKEINTERFACE, owner, "tls", "(" + tls + ")L" + owner + ";", true);
        old.visitInsn(Opcodes.ARETURN);
        old.visitMaxs(2, 2);
        old.visitEnd();
    }

    @Override
    public String map(String name) {
        return names.keySet().stream()
                .filter(today -> name.startsWith(today) && !today.contains("."))
                .findFirst()
                .map(today -> ROOT + names.get(today) + name.substring(today.length()))
                .orElse(name);
    }

    @Override
    public String mapMethodName(String owner, String name, String type) {
        return names.getOrDefault(owner + "." + name, name);
    }

    @Override
    public String mapFieldName(String owner, String name, String type) {
        return mapMethodName(owner, name, type);
    }

    @Override
    public String mapRecordComponentName(String owner, String name, String type) {
        return mapMethodName(owner, name, type);
    }

    /** Makes the old builder's {@code build()} check the core's version first. */
    private static final class CoreCheck extends ClassVisitor {
        private static final String VERSION = ROOT + "internal/old/CoreVersion";

        CoreCheck(ClassVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public MethodVisitor visitMethod(int access, String name, String type, String signature, String[] exceptions) {
            MethodVisitor method = super.visitMethod(access, name, type, signature, exceptions);
            if (!name.equals("build") || (access & Opcodes.ACC_BRIDGE) != 0) {
                return method;
            }
            return new MethodVisitor(Opcodes.ASM9, method) {
                @Override
                public void visitCode() {
                    super.visitCode();
                    visitMethodInsn(Opcodes.INVOKESTATIC, VERSION, "requireSupported", "()V", false);
                }
            };
        }
    }

    /** Lets the old exception of watches extend {@code RefusedException}, because {@code EtcdException} is sealed. */
    private static final class GapAsRefusal extends ClassVisitor {
        private static final String SEALED = ROOT + "EtcdException";
        private static final String OPEN = ROOT + "RefusedException";

        GapAsRefusal(ClassVisitor next) {
            super(Opcodes.ASM9, next);
        }

        @Override
        public void visit(int version, int access, String name, String signature, String parent, String[] interfaces) {
            super.visit(version, access, name, signature, parent.equals(SEALED) ? OPEN : parent, interfaces);
        }

        @Override // Compilers warn if a class is in a file with another name.
        public void visitSource(String file, String debug) {
            super.visitSource(file.replace("EtcdV2", "Etcd"), debug);
        }

        @Override
        public MethodVisitor visitMethod(int access, String name, String type, String signature, String[] exceptions) {
            return new MethodVisitor(Opcodes.ASM9, super.visitMethod(access, name, type, signature, exceptions)) {
                @Override
                public void visitMethodInsn(int code, String owner, String called, String taken, boolean isInterface) {
                    if (!owner.equals(SEALED) || !called.equals("<init>")) {
                        super.visitMethodInsn(code, owner, called, taken, isInterface);
                        return;
                    }
                    // Calls RefusedException(Reason.OTHER, message) instead of EtcdException(message, outcome, cause).
                    visitInsn(Opcodes.POP2);
                    visitFieldInsn(Opcodes.GETSTATIC, OPEN + "$Reason", "OTHER", "L" + OPEN + "$Reason;");
                    visitInsn(Opcodes.SWAP);
                    super.visitMethodInsn(code, OPEN, called, "(L" + OPEN + "$Reason;Ljava/lang/String;)V", false);
                }
            };
        }
    }

    /**
     * Adds the options of all clients to the old builder, as it declared them itself: programs that were compiled then
     * expect its own type as the result.
     */
    private final class OldOptions extends ClassVisitor {
        private static final String TODAY = ROOT + "ClientBuilder";

        private final ClassWriter builder;

        OldOptions(ClassWriter builder) {
            super(Opcodes.ASM9);
            this.builder = builder;
        }

        @Override
        public MethodVisitor visitMethod(int access, String name, String type, String signature, String[] exceptions) {
            String oldName = mapMethodName(TODAY, name, type);
            String result = name.equals("build") ? ROOT + "EtcdClient" : ROOT + "EtcdClient$Builder";
            // Compilers see only the methods that have another name today.
            int visibility = oldName.equals(name) ? Opcodes.ACC_PUBLIC | Opcodes.ACC_SYNTHETIC : Opcodes.ACC_PUBLIC;
            String parameters = type.substring(0, type.indexOf(')') + 1);
            MethodVisitor old = builder.visitMethod(visibility, oldName, parameters + "L" + result + ";", null, null);
            old.visitCode();
            old.visitVarInsn(Opcodes.ALOAD, 0);
            int slot = 1;
            for (Type parameter : Type.getArgumentTypes(type)) {
                old.visitVarInsn(parameter.getOpcode(Opcodes.ILOAD), slot);
                slot += parameter.getSize();
            }
            old.visitMethodInsn(Opcodes.INVOKEINTERFACE, TODAY, name, type, true);
            old.visitTypeInsn(Opcodes.CHECKCAST, result);
            old.visitInsn(Opcodes.ARETURN);
            old.visitMaxs(slot, slot);
            old.visitEnd();
            return null;
        }
    }
}
