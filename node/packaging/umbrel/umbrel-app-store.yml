# The id of each app must begin with this id and a dash.
id: shoal
name: shoal
