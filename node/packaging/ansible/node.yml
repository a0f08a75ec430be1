# The tasks of shoal.yml for one node.
- name: Copy the package
  ansible.builtin.copy:
    src: "{{ shoal_package }}"
    dest: /var/cache/shoal.deb
    mode: "0644"
  register: shoal_copy

- name: Update the package lists for its libraries
  ansible.builtin.apt:
    update_cache: true
  when: shoal_copy is changed

- name: Install it, which upgrades a running node live
  ansible.builtin.apt:
    deb: /var/cache/shoal.deb

# The installation succeeds even if the node refuses the upgrade, as it does on a full disk.
- name: Make sure that a running node runs the installed program
  ansible.builtin.shell: |
    process=$(systemctl show --value --property MainPID shoal)
    [ "$process" = 0 ] || [ "/proc/$process/exe" -ef /usr/bin/shoal ] ||
        shoal upgrade --data /var/lib/shoal
  register: shoal_upgrade
  changed_when: shoal_upgrade.stdout != ""

- name: Create the data directory
  ansible.builtin.file:
    path: /var/lib/shoal
    state: directory
    owner: shoal
    group: shoal
    mode: "0700"

- name: Write the configuration
  ansible.builtin.copy:
    content: |
      # Written by Ansible.
      data = /var/lib/shoal
      {{ shoal_config }}
    dest: /etc/shoal/shoal.conf
    group: shoal
    mode: "0640"
    backup: true
    validate: shoal config --config %s
  diff: false # it has passwords
  register: shoal_settings

- name: Copy the key for Stratum V2
  ansible.builtin.copy:
    src: "{{ shoal_authority_key }}"
    dest: /var/lib/shoal/authority.key
    owner: shoal
    group: shoal
    mode: "0600"
    backup: true # miners may still know the earlier key
  diff: false
  register: shoal_key
  when: shoal_authority_key is defined

- name: Start the node, or restart it with its new settings
  ansible.builtin.systemd:
    name: shoal
    enabled: true
    state: "{{ 'restarted' if shoal_settings is changed or shoal_key is changed else 'started' }}"

- name: Wait until it serves miners
  ansible.builtin.command: shoal status --check --data /var/lib/shoal
  register: shoal_check
  until: shoal_check.rc == 0
  retries: "{{ shoal_wait_s | default(900) | int // 5 }}"
  delay: 5
  changed_when: false
