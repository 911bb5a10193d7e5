# The Java agent, which the host carries along. Its jar is the same on every architecture.
agent_javac = find_program('javac', native: true, required: false)
agent_inputs = []
foreach jar : get_option('asm_jar')
  if agent_javac.found() and import('fs').exists(jar)
    agent_inputs = [agent_javac, files(jar, 'Agent.java', 'Sites.java', 'Weaver.java')]
    break
  endif
endforeach
if agent_inputs.length() == 0
  warning('Without javac and ASM (-Dasm_jar=FILE), gyre will pause Java threads only at system calls.')
endif
java_agent_file = custom_target('java_agent_file', output: 'java_agent_file.cc',
  command: [find_program('python3'), files('embed.py'), '@OUTPUT@', agent_inputs])
