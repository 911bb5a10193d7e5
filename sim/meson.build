# One library for each directory, from the bottom up. tests/hygiene/tidy checks that includes point downwards.
embed_program = [find_program('python3'), files('init/embed.py')]
subdir('base')
subdir('history')
subdir('events')
subdir('net')
subdir('test_output')
subdir('nodes')
subdir('faults')
subdir('clients')
subdir('loop')
subdir('agent')
subdir('init')
subdir('voidstar')
subdir('host')
subdir('services')
sim = loop
