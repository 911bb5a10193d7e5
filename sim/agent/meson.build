# The Java agent, which the host carries along. Its jar is the same on every architecture.
agent_javac = find_program('javac', native: true, required: false)
agent_asm = '/usr/share/java/asm.jar'
agent_inputs = []
if agent_javac.found() and import('fs').exists(agent_asm)
  agent_inputs = [agent_javac, files(agent_asm, 'Agent.java', 'Sites.java', 'Weaver.java')]
else
  warning('Without javac and ' + agent_asm + ', gyre will pause Java threads only at system calls.')
endif
java_agent_file = custom_target('java_agent_file', output: 'java_agent_file.cc',
  command: [find_program('python3'), files('embed.py'), '@OUTPUT@', agent_inputs])
