"""Serves the repositories of the current directory with git's own CGI program, for gunicorn."""
import os
import shutil
import subprocess


def wsgi(environ, respond):
    variables = {name: value for name, value in environ.items() if isinstance(value, str)}
    variables.update(
        GIT_PROJECT_ROOT=os.getcwd(),
        GIT_HTTP_EXPORT_ALL="1",
        REMOTE_USER="test",
        PATH=os.environ["PATH"],
    )
    backend = subprocess.Popen(
        ["git", "http-backend"], env=variables, stdin=subprocess.PIPE, stdout=subprocess.PIPE
    )
    shutil.copyfileobj(environ["wsgi.input"], backend.stdin)
    backend.stdin.close()
    headers = dict(
        line.decode().strip().split(": ", 1) for line in iter(backend.stdout.readline, b"\r\n")
    )
    respond(headers.pop("Status", "200 OK"), list(headers.items()))
    return iter(lambda: backend.stdout.read1(1 << 16), b"")
