# Installs or upgrades shoal on the group "shoal": ansible-playbook -i inventory.yml shoal.yml
# The first failure ends the run, so that the remaining nodes keep serving.
- name: Find the nodes that serve miners
  hosts: shoal
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Read the status
      ansible.builtin.command: shoal status --json --data /var/lib/shoal
      register: shoal_status
      changed_when: false
      failed_when: false

    - name: Sort the node
      ansible.builtin.group_by:
        key: "{{ 'shoal_idle' if is_idle else 'shoal_serving' }}"
      vars:
        is_idle: "{{ shoal_status.rc != 0 or (shoal_status.stdout | from_json).stratum.is_paused }}"
      changed_when: false

# Together, because a node needs a peer before it has work.
- name: Start the idle nodes
  hosts: shoal_idle
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - ansible.builtin.import_tasks: node.yml

# The intersection keeps the order of the group "shoal". group_by adds hosts as their tasks finish.
- name: Upgrade the serving nodes, one by one
  hosts: shoal:&shoal_serving
  become: true
  gather_facts: false
  any_errors_fatal: true
  serial: 1
  tasks:
    - ansible.builtin.import_tasks: node.yml
