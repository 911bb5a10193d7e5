package gyre.agent;

import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Inserts a call of {@link Sites#visit} before each field access, method call and monitor entry of one class. */
final class Weaver extends ClassVisitor {
  private static final int MAJOR_VERSION_AT = 7;

  private String file;
  private int sites;

  private Weaver(ClassWriter writer) {
    super(Opcodes.ASM9, writer);
  }

  // ASM rejects class files that are newer than itself, although their instructions are the same.
  static byte[] weave(byte[] original) {
    byte[] bytes = original.clone();
    bytes[MAJOR_VERSION_AT] = (byte) Math.min(bytes[MAJOR_VERSION_AT], Opcodes.V17);
    ClassReader reader = new ClassReader(bytes);
    ClassWriter writer = new ClassWriter(reader, 0);
    reader.accept(new Weaver(writer), 0);
    bytes = writer.toByteArray();
    bytes[MAJOR_VERSION_AT] = original[MAJOR_VERSION_AT];
    return bytes;
  }

  @Override
  public void visit(int version, int access, String name, String signature, String parent, String[] interfaces) {
    file = name + ".class";
    super.visit(version, access, name, signature, parent, interfaces);
  }

  @Override
  public void visitSource(String source, String debug) {
    if (source != null) file = file.substring(0, file.lastIndexOf('/') + 1) + source;
    super.visitSource(source, debug);
  }

  @Override
  public MethodVisitor visitMethod(int access, String method, String type, String signature, String[] exceptions) {
    return new MethodVisitor(api, super.visitMethod(access, method, type, signature, exceptions)) {
      private int line;

      private void addSite() {
        super.visitLdcInsn(Sites.add(sites++, line, method, file));
        super.visitMethodInsn(Opcodes.INVOKESTATIC, "gyre/agent/Sites", "visit", "(I)V", false);
      }

      @Override
      public void visitLineNumber(int number, Label start) {
        line = number;
        super.visitLineNumber(number, start);
      }

      @Override
      public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        addSite();
        super.visitFieldInsn(opcode, owner, name, descriptor);
      }

      @Override
      public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        addSite();
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
      }

      @Override
      public void visitInsn(int opcode) {
        if (opcode == Opcodes.MONITORENTER) addSite();
        super.visitInsn(opcode);
      }

      @Override
      public void visitMaxs(int stack, int locals) {
        super.visitMaxs(stack + 1, locals);
      }
    };
  }
}
