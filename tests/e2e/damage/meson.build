foreach name, how : {'damage': [[], 'slow'], 'damage_stacks': [['--all', '-k', 'stacks'], 'servers']}
  test(name, as_user, args: ['python3', files('damage_test.py'), how[0]], depends: gyre, suite: ['runs', how[1]], timeout: 1800,
    env: {'GYRE': gyre.full_path(), 'GYRE_BUILD': meson.project_build_root()})
endforeach
