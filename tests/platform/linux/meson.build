# What nodes meet beside what Linux does: as root, on networks and disks of the test's own.
test('linux', find_program('run'), env: {'GYRE': gyre.full_path()}, depends: gyre, suite: 'linux', timeout: 1800)
