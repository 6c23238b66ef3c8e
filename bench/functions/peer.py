"""peer.py <dask|ray|pool> <job> <count or folder>: runs a job on two workers, and prints its seconds without the start."""
import glob
import sys
import time

import jobs


def with_dask(job, inputs):
    from distributed import Client

    with Client(n_workers=2, threads_per_worker=1, host="127.0.0.1", dashboard_address=None) as client:
        start = time.perf_counter()
        return client.gather(client.map(job, inputs)), time.perf_counter() - start


def with_ray(job, inputs):
    import ray

    ray.init(num_cpus=2, include_dashboard=False, _node_ip_address="127.0.0.1", logging_level="error")
    remote = ray.remote(job)
    start = time.perf_counter()
    return ray.get([remote.remote(value) for value in inputs]), time.perf_counter() - start


def with_pool(job, inputs):
    import multiprocessing

    with multiprocessing.Pool(2) as pool:
        start = time.perf_counter()
        return pool.map(job, inputs), time.perf_counter() - start


if __name__ == "__main__":
    peer, job, size = sys.argv[1:]
    inputs = range(int(size)) if size.isdigit() else glob.glob(size + "/*")
    results, seconds = globals()["with_" + peer](getattr(jobs, job), inputs)
    assert len(results) == len(inputs) and (job == "words" or results == [n * n for n in inputs])
    print("result", seconds, flush=True)
