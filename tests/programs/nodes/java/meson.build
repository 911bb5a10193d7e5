# In a folder of its own since javac puts classes where their names say, and meson takes outputs
# from the current build folder only.
java_classes = custom_target('java-classes',
  input: ['Broadcast.java', 'Echo.java', 'LinKvProxy.java', 'Node.java'],
  output: ['Broadcast.class', 'Echo.class', 'LinKvProxy.class', 'Node.class'],
  command: [javac, '-Xlint:all', '-Werror', '-d', '@OUTDIR@', '@INPUT@'],
  build_by_default: true)
java_classes_dir = meson.current_build_dir()
