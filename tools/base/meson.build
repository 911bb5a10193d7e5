tools_base_lib = static_library('tools_base',
  'command_line.cc', 'console.cc', 'decimal.cc', 'interrupt.cc', 'option.cc', 'program_name.cc', 'progress.cc',
  'signal_name.cc', 'test_file.cc', 'wrap.cc', 'xml.cc',
  kwargs: cold_code, dependencies: [sim, cli11])
tools_base = declare_dependency(link_with: tools_base_lib, dependencies: [sim, cli11])

text_source = custom_target('text_files', output: 'text_files.cc',
  input: [files('../../docs/reference/anomalies.md', '../../docs/reference/file-formats.md',
    '../../docs/reference/findings.md', '../skills/gyre/SKILL.md'), sdk_files],
  command: [find_program('python3'), files('embed.py'), '@OUTPUT@', '@INPUT@'])
# A separate library, so that an edit of the manual recompiles only these texts.
text_files = declare_dependency(link_with: static_library('text_files', text_source, kwargs: cold_code, dependencies: sim))
